package cover

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// translations maps the English texts of standard.cover to those of the other languages.
var translations = map[string][]string{
	"en": {"To", "Company", "From", "Department", "Phone", "Date", "Pages", "Subject", ", including this cover page"},
	"de": {"An", "Firma", "Von", "Abteilung", "Telefon", "Datum", "Seiten", "Betreff", ", einschließlich Deckblatt"},
	"fr": {"À", "Société", "De", "Service", "Téléphone", "Date", "Pages", "Objet", ", celle-ci comprise"},
	"es": {"Para", "Empresa", "De", "Departamento", "Teléfono", "Fecha", "Páginas", "Asunto", ", incluida esta"},
	"ja": {"宛先", "会社名", "差出人", "部署", "電話", "日付", "枚数", "件名", "枚（本紙を含む）"},
}

// builtIn returns the built-in template in one of fax.CoverLanguages, or else in English.
func builtIn(language string) (*Template, error) {
	var pairs []string
	for i, text := range translations[language] {
		pairs = append(pairs, translations["en"][i], text)
	}
	return Parse("the built-in cover page", strings.NewReplacer(pairs...).Replace(standard))
}

// Sample returns the content of a cover page with every field filled in.
func Sample() fax.Cover {
	return fax.Cover{ToName: "Recipient's name", ToCompany: "Recipient's company", FromName: "Sender's name", FromCompany: "Sender's company",
		FromDepartment: "Sender's department", FromPhone: "+1 202 555 0101", FromFax: "+1 202 555 0102", Subject: "Subject", Comments: "Comments"}
}

// InLanguage returns a Press whose built-in template is in the given language by default. It
// returns p if there is no translation, or no font for it.
func (p *Press) InLanguage(language string) *Press {
	q := *p
	q.language = strings.ToLower(language)
	if _, err := p.fonts.Clean(strings.Join(translations[q.language], "")); err != nil {
		return p
	}
	return &q
}

// With returns a Press that draws a stored cover page, or p's own template if page is nil.
// language, if not empty, is that of the built-in template.
func (p *Press) With(page *fax.CoverPage, language string) (_ *Press, err error) {
	if page == nil && p.custom {
		return p, nil
	}
	q := *p
	if page = cmp.Or(page, &fax.CoverPage{}); strings.TrimSpace(page.Template) == "" {
		q.template, err = builtIn(cmp.Or(language, page.Language, p.language))
	} else {
		q.template, err = Parse(page.Name, page.Template)
	}
	if err != nil {
		return nil, fax.Errorf(fax.Invalid, "%v", err)
	}
	q.template.footer = page.Footer
	if t := q.template; len(page.Logo) > 0 {
		if !slices.ContainsFunc(t.items, func(it item) bool { return it.kind == logo }) {
			t.items = slices.Insert(t.items, 0, item{kind: logo, size: 1})
		}
		t.logo, err = decodeLogo(page.Logo)
	}
	return &q, err
}
