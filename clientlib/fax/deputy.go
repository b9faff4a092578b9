package fax

// Deputy is the colleague who also gets the faxes that reach a person during a leave.
type Deputy struct {
	Account string `msgpack:"a" json:"account"`        // the colleague; empty if there is no deputy
	From    Millis `msgpack:"f" json:"from,omitempty"` // start of the leave; 0 means at once
	Until   Millis `msgpack:"u" json:"until"`          // end of the leave, exclusive
}

// Covers reports whether a time is within the leave.
func (d Deputy) Covers(at Millis) bool { return d.From <= at && at < d.Until }
