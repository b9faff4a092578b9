package web

import (
	"maps"
	"net/http"
	"net/url"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A browser's history outlives the session, so no address has the words of a search in plain text. The parameter
// sealedParam holds them, encrypted for the user's account. Addresses with the plain parameters work too.
const sealedParam = "q"

// privateParams may name a patient.
var privateParams = []string{"search", "label"}

// sealQuery returns q as a query string in which sealedParam replaces the privateParams.
func (r *request) sealQuery(q url.Values) string {
	public, private := maps.Clone(q), url.Values{}
	for _, name := range privateParams {
		if q.Get(name) != "" {
			private.Set(name, q.Get(name))
		}
		public.Del(name)
	}
	if len(private) == 0 {
		return public.Encode()
	}
	text := private.Encode()
	if r.sealed.text != text { // each row of a list has the same
		result, err := r.visit.SealText(text)
		if fax.KindOf(err) == fax.Unsupported { // by the session of another program
			return q.Encode()
		}
		r.sealed.text, r.sealed.result = text, result // any other error has ended the session
	}
	public.Set(sealedParam, r.sealed.result)
	return public.Encode()
}

// openQuery returns the parameters of u, with the sealed ones in plain text. It omits those of another account.
func (r *request) openQuery(u *url.URL) url.Values {
	q := u.Query()
	if q.Has(sealedParam) {
		text, _ := r.visit.OpenText(q.Get(sealedParam))
		private, _ := url.ParseQuery(text)
		q.Del(sealedParam)
		maps.Copy(q, private)
	}
	return q
}

// find handles a search form. It redirects to the path in the field "at", with the other fields as its query.
func (r *request) find() error {
	at, _ := url.Parse(localURL(r.field("at"))) // localURL returns a valid URL
	r.PostForm.Del("at")
	maps.DeleteFunc(r.PostForm, func(_ string, values []string) bool { return values[0] == "" })
	at.RawQuery = r.sealQuery(r.PostForm)
	http.Redirect(r.w, r.Request, at.String(), http.StatusSeeOther)
	return nil
}
