package fax

import (
	"cmp"
	"slices"
	"strings"
)

// Limits on stored cover pages.
const (
	MaxCoverPages       = 100
	MaxCoverTemplate    = 8 << 10  // bytes
	MaxCoverFooter      = 2000     // bytes
	MaxCoverLogo        = 16 << 10 // bytes after conversion, which always yields fewer
	MaxCoverDepartments = 64       // departments that have one cover page as their default
)

// CoverLanguages returns the languages of the built-in cover page.
func CoverLanguages() []string { return []string{"en", "de", "fr", "es", "ja"} }

// CoverPage is a cover page design that is stored in the cluster. A fax selects it with Cover.Page.
type CoverPage struct {
	Name     string `msgpack:"n" json:"name"`                         // unique, ignoring case
	Template string `msgpack:"t,omitempty" json:"template,omitempty"` // at most 8 KiB; "" for the built-in layout
	Language string `msgpack:"l,omitempty" json:"language,omitempty"` // of the built-in layout: en, de, fr, es or ja; "" for the node's
	// Footer is plain text of at most 2,000 bytes, such as a confidentiality notice. It is printed at the foot of any layout.
	Footer string `msgpack:"f,omitempty" json:"footer,omitempty"`
	// Logo is a PNG, JPEG or GIF image. It is stored as a black-and-white PNG of at most 480 by 200 pixels.
	Logo []byte `msgpack:"g,omitempty" json:"logo,omitempty"`
	// Departments lists up to 64 departments whose members get this cover page unless they choose another.
	Departments []string `msgpack:"dp,omitempty" json:"departments,omitempty"`
	// Default makes this the cover page of senders whose departments have none.
	Default bool `msgpack:"d,omitempty" json:"default,omitempty"`
}

// Check validates the name, the language and the sizes of a cover page whose logo is converted.
func (p *CoverPage) Check() error {
	switch {
	case len(p.Template) > MaxCoverTemplate:
		return Errorf(TooLarge, "the template has %d bytes; a stored cover page can have %d", len(p.Template), MaxCoverTemplate)
	case len(p.Footer) > MaxCoverFooter:
		return Errorf(TooLarge, "the footer has %d bytes; a stored cover page can have %d", len(p.Footer), MaxCoverFooter)
	case len(p.Logo) > MaxCoverLogo:
		return Errorf(TooLarge, "the converted logo has %d bytes; a stored cover page can have %d", len(p.Logo), MaxCoverLogo)
	case len(p.Departments) > MaxCoverDepartments:
		return Errorf(TooLarge, "a cover page can be the default of at most %d departments", MaxCoverDepartments)
	}
	return cmp.Or(CheckName("cover page", p.Name), checkCoverLanguage(p.Language))
}

func checkCoverLanguage(language string) error {
	if language != "" && !slices.Contains(CoverLanguages(), language) {
		return Errorf(Invalid, "there is no cover page in the language %.20q; the languages are %s", language, strings.Join(CoverLanguages(), ", "))
	}
	return nil
}

// ChooseCoverPage returns the cover page with the given name. Without a name it returns the default
// of the first of the sender's departments that has one, else the cluster's default, else nil.
func ChooseCoverPage(pages []CoverPage, name string, in []Membership) (*CoverPage, error) {
	find := func(match func(CoverPage) bool) *CoverPage {
		if i := slices.IndexFunc(pages, match); i >= 0 {
			return &pages[i]
		}
		return nil
	}
	if name != "" {
		if p := find(func(p CoverPage) bool { return Fold(p.Name) == Fold(name) }); p != nil {
			return p, nil
		}
		return nil, Errorf(NotFound, "there is no cover page %.80q", name)
	}
	for _, m := range in {
		if p := find(func(p CoverPage) bool { return Names(p.Departments, m.Department) }); p != nil {
			return p, nil
		}
	}
	return find(func(p CoverPage) bool { return p.Default }), nil
}
