package fax

// MaxDamaged is how many damaged places of a fax are noted: the first ones.
const MaxDamaged = 32

// Damage is a band across a received page in which rows were damaged on the line.
type Damage struct {
	Page int `msgpack:"p" json:"page"` // from 1
	From int `msgpack:"f" json:"from"` // thousandths of the page's height, from its top
	To   int `msgpack:"t" json:"to"`
}
