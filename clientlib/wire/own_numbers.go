package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// AskOwnNumbers lists the cluster's own numbers.
var AskOwnNumbers = list[Done]("own-numbers", func(a *OwnNumberList) *[]fax.OwnNumber { return &a.Numbers }, administrators)

// OwnNumberList is one batch of the cluster's own numbers.
type OwnNumberList struct {
	Numbers []fax.OwnNumber `msgpack:"i"`
}

// Check implements Message.
func (*OwnNumberList) Check() error { return nil }
