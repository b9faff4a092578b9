package fax

// Deputy is the colleague who also gets the faxes that reach a person during a leave.
type Deputy struct {
	Account string `msgpack:"a"`
	From    Millis `msgpack:"f"`
	Until   Millis `msgpack:"u"` // exclusive
}

// Covers reports whether a time is within the leave.
func (d Deputy) Covers(at Millis) bool { return d.From <= at && at < d.Until }
