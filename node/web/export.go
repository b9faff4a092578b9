package web

import "github.com/faxmesh/faxmesh/node/api"

// export is the whole activity record as a file.
func (r *request) export() error { return api.Export(r.Context(), r.visit, r.w, r.cfg.Log) }
