package queue

import "github.com/faxmesh/faxmesh/clientlib/fax"

// PagesAbsent is the reason for an attempt whose document was on no reachable node, although another
// member may have it. Stored jobs are recognized by this text.
const PagesAbsent = "The pages of this fax are on no server that can be reached."

// AwaitsPages reports whether j should get no line until its document is found or known to be lost.
func AwaitsPages(j *fax.Job) bool { return j.State == fax.Queued && j.Reason == PagesAbsent }
