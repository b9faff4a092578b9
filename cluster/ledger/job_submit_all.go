package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// SubmitAll creates all of several jobs, or none. Unlike the jobs of a SubmitOrder, they are
// independent: each has its own documents, options and idempotency key.
type SubmitAll struct {
	Each []Submit `msgpack:"e"`
}

func (c SubmitAll) apply(d *delta) (*fax.Job, error) {
	for _, s := range c.Each {
		if _, err := s.apply(d); err != nil {
			return nil, err
		}
	}
	return nil, nil
}
