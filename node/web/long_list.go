package web

import (
	"encoding/base64"
	"encoding/json"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A long list from a file is one recipient in the form for a new fax, like a group. Its token holds
// the reviewed numbers, so that the server keeps no state. A stored draft has no room for them.
const (
	listPrefix   = "list:"
	longList     = 200               // a list with more recipients becomes a token
	maxListToken = fax.MaxOrder << 9 // bytes; also of all tokens in a form
)

func listToken(all []recipient) string {
	data, _ := json.Marshal(all) // strings and numbers always encode
	return listPrefix + base64.RawURLEncoding.EncodeToString(data)
}

func isListToken(s string) bool { return strings.HasPrefix(s, listPrefix) }

// readListToken returns the recipients in a token. name is the label of the list.
func readListToken(token, name string) (all []recipient, err error) {
	d := json.NewDecoder(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(strings.TrimPrefix(token, listPrefix))))
	_, err = d.Token() // [
	for err == nil && d.More() && len(all) < fax.MaxOrder {
		all = append(all, recipient{})
		err = d.Decode(&all[len(all)-1])
	}
	if end, _ := d.Token(); err != nil || end != json.Delim(']') || len(all) == 0 {
		return nil, fax.Errorf(fax.Invalid, "a draft does not keep a long list: remove %q and choose its file again", name)
	}
	return all, nil
}

// withoutLists returns d as it can be stored: a long list keeps only its label.
func withoutLists(d fax.Draft) fax.Draft {
	for i := range d.To {
		if isListToken(d.To[i].Number) {
			d.To[i].Number = listPrefix
		}
	}
	return d
}

// formLimit returns the size limit of the form that is posted to path, in bytes.
func formLimit(path string) int64 {
	switch path {
	case "/new/to-list", "/triage":
		return maxForm + maxListToken
	case coversPath + "/save":
		return maxCoverForm
	}
	return maxForm
}
