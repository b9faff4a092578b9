package handover

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Handed summarizes the import of a retired node's data.
type Handed struct {
	Node      string     `json:"node"` // name of the retired node
	By        string     `json:"by"`
	At        fax.Millis `json:"at"`
	Jobs      int        `json:"jobs"` // jobs that the cluster lacked or had out of date
	Received  int        `json:"received"`
	Documents int        `json:"documents"` // documents that no other node had
	Others    int        `json:"others"`    // comments, logouts and similar
	Gone      []string   `json:"gone"`      // owners of those faxes whose accounts no longer exist
	Missing   []string   `json:"missing"`   // faxes whose documents are lost
	Refused   []string   `json:"refused"`   // faxes that the cluster rejected, or closed as unsent although they were sent
	// TooOld lists the faxes that were not imported because the cluster may have deleted them.
	TooOld []string `json:"too_old,omitempty"`

	Entries   int      `json:"entries,omitempty"`   // of the activity record, which the cluster had lost
	Applied   []string `json:"applied,omitempty"`   // the legal holds and blocks among them
	Decisions []string `json:"decisions,omitempty"` // the other actions of people, which are not repeated
}

// Read returns the result of importing the retired node's data in dir, as saved in that
// directory. ok is false if the import has not finished.
func Read(dir string) (h Handed, ok bool) {
	data, err := os.ReadFile(filepath.Join(dir, handedFile))
	return h, err == nil && json.Unmarshal(data, &h) == nil
}

// finish reports the result of the import and saves it in the retired node's directory,
// which marks the directory as imported.
func (h *handover) finish(ctx context.Context) error {
	h.sum.At = fax.At(time.Now())
	text := h.sum.text()
	if !h.reported {
		if err := h.report(ctx, text); err != nil {
			return err
		}
		h.reported = true
	}
	data, err := json.MarshalIndent(h.sum, "", "  ")
	if err == nil {
		err = durable.WriteFile(filepath.Join(h.f.dir, handedFile), data, 0o600)
	}
	if err == nil {
		h.cfg.Logger.Info("imported into the cluster the data of a node that formerly ran on this machine", "directory", h.f.dir, "summary", text+h.sum.problems())
	}
	return err
}

// report adds the summary to the activity record and notifies the administrators of any
// problems.
func (h *handover) report(ctx context.Context, text string) error {
	if h.sum.Jobs+h.sum.Received+h.sum.Documents+h.sum.Others+h.sum.Entries > 0 {
		if _, err := h.cfg.Agree(ctx, ledger.Note{Activity: fax.Activity{At: h.sum.At, Who: h.cfg.ID.Name, Node: h.cfg.ID.Name, What: "hand-over", Object: h.sum.Node, Detail: text}}); err != nil {
			return err
		}
	}
	if wrong := h.sum.problems(); wrong != "" {
		return h.notifyAdmins(ctx, text+wrong)
	}
	return nil
}

func (h Handed) text() string {
	return fmt.Sprintf("from the former node %s: %d accepted or sent faxes, %d received faxes, %d documents that no other node had", h.Node, h.Jobs, h.Received, h.Documents)
}

// problems describes the faxes and accounts that need attention, or returns "".
func (h Handed) problems() (text string) {
	for _, of := range []struct {
		what  string
		names []string
	}{
		{"deleted accounts, whose faxes are now only in the cabinet of all accounts", h.Gone},
		{"faxes whose documents are lost", h.Missing},
		{"check these faxes, which may have been sent but are not recorded as sent", h.Refused},
		{"old faxes that were not imported, because they may have been deleted since", h.TooOld},
		{"lost decisions that are not repeated (see " + handedFile + ")", h.Decisions},
		{"applied again", h.Applied},
	} {
		if len(of.names) == 0 {
			continue
		}
		more := ""
		if len(of.names) > maxNames {
			more = fmt.Sprintf(" and %d others", len(of.names)-maxNames)
		}
		text += "; " + of.what + ": " + strings.Join(of.names[:min(len(of.names), maxNames)], ", ") + more
	}
	return text
}

func (h *handover) notifyAdmins(ctx context.Context, text string) error {
	accounts, err := h.cfg.Ledger.Accounts()
	if err != nil {
		return err
	}
	var to []string
	for _, a := range accounts {
		if a.Rights.Has(fax.MayAdminister) && len(to) < ledger.MaxTold {
			to = append(to, a.Name)
		}
	}
	if len(text) > fax.MaxReason {
		text = strings.ToValidUTF8(text[:fax.MaxReason], "")
	}
	_, err = h.cfg.Agree(ctx, ledger.Message{To: to, Text: text, By: h.cfg.ID.Name, Node: h.cfg.ID.Name, At: h.sum.At})
	return err
}
