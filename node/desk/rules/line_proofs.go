package rules

import (
	"context"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A Prover tests trunks and modems by real calls.
type Prover interface {
	// Prove starts a proof. outside is "" or a canonical number, and site is the only site that can dial it, if any.
	Prove(ctx context.Context, name, outside, site string) (calls.Proof, error)
	Proofs() ([]calls.Proof, error)
}

// ProveLine makes every server of a trunk fax a page to the trunk's own number, or to outside if that
// is not empty. It returns the ID of the proof, whose calls continue in the background.
func (r Rules) ProveLine(ctx context.Context, name, outside string) (string, error) {
	a, err := r.Administrator(ctx)
	if err != nil {
		return "", err
	}
	site := ""
	if outside != "" {
		outside, err = r.Numbers.Read(outside)
		if err != nil {
			return "", fax.InField("number", err)
		}
		site = r.Numbers.SiteOf(outside)
	}
	if r.cfg.Prover == nil {
		return "", fax.Errorf(fax.NotFound, "there is no trunk or modem yet")
	}
	p, err := r.cfg.Prover.Prove(ctx, name, outside, site)
	if err != nil {
		return "", err
	}
	detail := strings.TrimSpace(p.Name + " " + p.Outside)
	r.Note(fax.Activity{At: fax.At(time.Now()), Who: a.By(), Node: r.Node, What: "prove-line", Detail: detail})
	return p.ID, nil
}

// LineProofs lists each trunk and modem with its latest proof.
func (r Rules) LineProofs(context.Context) ([]calls.Proof, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil || r.cfg.Prover == nil {
		return nil, err
	}
	return r.cfg.Prover.Proofs()
}
