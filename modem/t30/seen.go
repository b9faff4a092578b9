package t30

import (
	"slices"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/line"
)

// Seen holds a sender's observations of the remote station, which can tune the next call to
// it.
type Seen struct {
	Can     dis.Capabilities // last DIS or DTC received; zero: none
	Session dis.Session      // last DCS sent
	Began   line.Rate        // rate of the first DCS; V21: none was sent
	Failed  []line.Rate      // rates at which training failed (FTT), in order
	// Waiting is the rate of a DCS that had received neither CFR nor FTT when the call
	// ended; V21: none.
	Waiting   line.Rate
	Trained   line.Rate // highest rate at which training succeeded; V21: none
	Confirmed line.Rate // highest rate at which a page was confirmed; V21: none
	Rejected  int       // number of page rejections (RTN, PIN)
	Unheard   int       // number of PPRs that requested a whole block
	Parted    bool      // the call ended between two documents
	// RefusedJBIG means that a JBIG page was rejected, or answered with DIS.
	RefusedJBIG bool
	// Lossy means that the network lost packets of the call.
	Lossy bool
}

func (v *Seen) recordDCS(s dis.Session, r line.Rate) {
	if v.Began == line.V21 {
		v.Began = r
	}
	v.Session, v.Waiting = s, r
}

func (v *Seen) recordTraining(trained bool) {
	if trained {
		v.Trained = max(v.Trained, v.Waiting)
	} else if !slices.Contains(v.Failed, v.Waiting) {
		v.Failed = append(v.Failed, v.Waiting)
	}
	v.Waiting = line.V21
}
