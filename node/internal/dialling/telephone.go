package dialling

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// Limits for numbers whose location is unknown, in digits.
const maxExtension, maxLocal = 5, 9

// telephone converts fax numbers to the digits that this node's lines dial.
type telephone struct {
	place    numbering.Place
	site     string            // "" if the cluster has one site
	prefixes map[string]string // dial prefixes by line name
	// international holds linekind.TrunkInfo.International for each channel of a trunk.
	international map[string]string
	blocked       func() ([]string, error)
	// reachable reports whether the cluster can deliver to a canonical number that cannot
	// be dialled from place. If nil, that is assumed.
	reachable func(canonical string) bool
	// sharesTrunk reports whether the cluster has a trunk for all sites. If nil, it has none.
	sharesTrunk func() bool
	// members returns the cluster's nodes. If nil, there is one site.
	members func() []members.Status
	// marked returns the number of a job with its secret digits (ledger.MarkedNumber).
	marked func(job string) (string, error)
}

// Read returns the canonical form of a number typed at this site, followed by any post-dial
// digits. Secret digits, such as a PIN, stay marked with braces so that they can be masked.
// It rejects blocked numbers.
func (t *telephone) Read(typed string) (string, error) {
	n, err := t.place.Read(typed)
	if err != nil {
		return "", fax.Errorf(fax.Invalid, "%v", err)
	}
	to, after := t.place.Canonical(n), n.MarkedAfter()
	if len(phone.Mask(to+after)) > fax.MaxNumber {
		return "", fax.Errorf(fax.Invalid,
			"the number %s is too long: at most %d characters are allowed, not counting secret digits such as a PIN",
			phone.Mask(to+after), fax.MaxNumber)
	}
	dialled, err := t.place.Dial(to, numbering.Line{})
	switch {
	// A shared trunk's carrier would assume its own area, and a job cannot be kept at a site without a name.
	case t.lacksArea(to) && len(t.nodesElsewhere()) > 0 && (t.site == "" || t.sharesTrunk != nil && t.sharesTrunk()):
		return "", fax.Errorf(fax.Invalid, "the number %s needs its area code, until an administrator sets that of this site under Location", to)
	case err == nil:
		return to + after, t.mayDial(dialled, after, "")
	case t.reachable != nil && !t.reachable(to):
		return "", numbering.SetupError{Err: fax.Errorf(fax.Invalid, "%s cannot be dialled: %v", to, err)}
	}
	return to + after, nil // another node may be able to dial it
}

// lacksArea reports whether a canonical number is a local one that the location cannot complete.
func (t *telephone) lacksArea(canonical string) bool {
	isNumber := len(canonical) > max(maxExtension, t.place.Extensions) && !strings.ContainsAny(canonical, "+*#")
	return isNumber && t.place.Area == "" && (t.place.Country != "" || mayBeLocal(canonical))
}

// DependsOnArea reports whether n could mean another number in another area of the country of place.
func DependsOnArea(place numbering.Place, n phone.Number) bool {
	anywhere := telephone{place: place}
	anywhere.place.Area = ""
	bare := anywhere.place.Canonical(n)
	return bare != place.Canonical(n) || anywhere.lacksArea(bare)
}

// mayBeLocal reports whether a number of an unknown country may lack an area code.
func mayBeLocal(number string) bool {
	number, _, _ = strings.Cut(number, ",")
	return len(number) <= maxLocal && strings.IndexAny(number, "+0") != 0
}

// nodesElsewhere returns the names of the nodes at other sites.
func (t *telephone) nodesElsewhere() (names []string) {
	if t.members == nil {
		return nil
	}
	for _, m := range t.members() {
		if m.Site != t.site {
			names = append(names, m.Name)
		}
	}
	return names
}

// SiteOf returns this node's site if a number can be dialled only from that site, such as an
// extension or a number without area code, and otherwise "". A node without a location judges by
// the number's form, and only if there is another site.
func (t *telephone) SiteOf(canonical string) string {
	if strings.HasPrefix(canonical, "+") || t.place == (numbering.Place{}) && (!mayBeLocal(canonical) || len(t.nodesElsewhere()) == 0) {
		return ""
	}
	return t.site
}

// Blocked returns the form in which a number is stored in the block list.
func (t *telephone) Blocked(typed string) (string, error) { return t.place.Blocked(typed) }

// Home returns the country and area code prefixes, such as +49 and +4930, that local users
// omit.
func (t *telephone) Home() []string { return t.place.Home() }

// canonicalLine returns the canonical form of a local line's number, or number itself if it
// cannot be parsed.
func (t *telephone) canonicalLine(number string) string {
	if n, err := phone.Read(number); err == nil && t.place.Country != "" {
		return t.place.Canonical(n)
	}
	return number
}

// dialString returns the digits that a line of this node dials for a job. Braces mark
// secret digits, such as a PIN, for masking.
func (t *telephone) dialString(line string, j *fax.Job) (string, error) {
	to := cmp.Or(j.To, j.Number) // older nodes do not set To; interpret the number locally
	if j.Last != nil && j.Last.To != "" {
		to = j.Last.To
	}
	if j.Site != "" && j.Site != t.site && !strings.HasPrefix(to, "+") { // the number was changed after the job was assigned to this node
		return "", fax.Errorf(fax.Conflict, "the number %s can be dialled only from site %s", j.Number, j.Site)
	}
	// An older release, or a cluster that had one site then, has not tied the job to its site.
	if j.Site == "" && to == j.Called() && mayBeLocal(to) && len(to) > maxExtension && slices.Contains(t.nodesElsewhere(), j.Home) {
		return "", fax.Errorf(fax.Conflict, "the number %s has no area code, and was entered at another site", j.Number)
	}
	to, err := t.withSecret(j.ID, to)
	if err != nil {
		return "", err
	}
	n, err := phone.Read(to)
	if err != nil {
		return "", fax.Errorf(fax.Invalid, "%v", err)
	}
	if err := t.place.Doubt(n); err != nil {
		return "", fax.Errorf(fax.NotAllowed, "%v", err)
	}
	prefix, after := phone.MarkPrefix(t.prefixes[line]), n.MarkedAfter()
	international := t.international[line]
	number, err := t.place.Dial(t.place.Canonical(n), numbering.Line{Prefix: prefix})
	if err != nil {
		return "", err
	}
	err = t.mayDial(number, after, prefix) // checks the local form, which the block list knows best
	if canonical := t.place.Canonical(n); strings.HasPrefix(canonical, "+") && international != "" {
		number = prefix + linekind.International(international, canonical)
	}
	return number + after, err
}

// signalled returns a caller ID in the form in which a line dials, or "" if it stays as entered.
// So it does with the form 00, which carriers need only for the called number.
func (t *telephone) signalled(line, callerID string) string {
	form, canonical := t.international[line], t.canonicalLine(callerID)
	if form != "+" && form != linekind.NoPrefix || !strings.HasPrefix(canonical, "+") {
		return ""
	}
	return linekind.International(form, canonical)
}

// withSecret returns maskedNumber with the job's secret post-dial digits, such as a PIN,
// restored. The part before the first comma is kept, because the dial plan may have rewritten
// it.
func (t *telephone) withSecret(jobID, maskedNumber string) (string, error) {
	number, after, _ := strings.Cut(maskedNumber, ",")
	if t.marked == nil || !strings.Contains(after, phone.Masked) {
		return maskedNumber, nil
	}
	marked, err := t.marked(jobID)
	if err != nil {
		return "", err
	}
	_, secret, _ := strings.Cut(marked, ",")
	if !phone.HasSecret(secret) || phone.Mask(secret) != after {
		return "", fax.Errorf(fax.NotAllowed,
			"the secret digits (such as a PIN) of the number %s are not stored; send the fax again with the complete number", maskedNumber)
	}
	return number + "," + secret, nil
}

// mayDial rejects emergency and blocked numbers. It checks the number both without and with
// postDial appended, because a telephone exchange may take those digits as part of the number.
func (t *telephone) mayDial(dialled, postDial, prefix string) error {
	var list []string
	if t.blocked != nil {
		var err error
		if list, err = t.blocked(); err != nil {
			return err
		}
	}
	why := t.place.Never(dialled, prefix, list)
	if why == "" && postDial != "" {
		why = t.place.Never(dialled+postDial, prefix, list)
	}
	if why != "" {
		return fax.Errorf(fax.NotAllowed, "%s", why)
	}
	return nil
}

// isBlocked reports whether a canonical number must not be dialled from this node.
func (t *telephone) isBlocked(canonical string) bool {
	dialled, err := t.place.Dial(canonical, numbering.Line{})
	if err != nil {
		dialled = canonical
	}
	return fax.KindOf(t.mayDial(dialled, "", "")) == fax.NotAllowed
}

// of returns a parser for telephone numbers typed at the location of userNode. Pass the zero
// Node for a node that is not in the cluster.
func (t *telephone) of(userNode fax.Node) access.Numbers {
	switch {
	case !userNode.Location.IsZero(), t.place == numbering.Place{} && len(t.nodesElsewhere()) > 0:
		there := *t
		there.place, there.site = numbering.Place(userNode.Location), userNode.Site
		return &there
	case t.place == numbering.Place{}, userNode.Name != "" && userNode.Site == t.site:
		return t
	}
	return internationalOnly{t}
}

// internationalOnly parses numbers for users whose location is unknown. It refuses local
// and national numbers.
type internationalOnly struct{ *telephone }

func (t internationalOnly) Read(typed string) (string, error) {
	if n, err := phone.Read(typed); err == nil && !n.International() {
		return "", numbering.SetupError{Err: fax.Errorf(fax.Invalid,
			"%s has no country code, and this server does not know the location of the server where you first logged in; "+
				"type the number with + and the country code, or log in again at a server of your site", typed)}
	}
	return t.telephone.Read(typed)
}
