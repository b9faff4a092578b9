package api

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// key returns the request's Idempotency-Key, or "" if there is none. The header is bare
// text or a quoted string (RFC 8941, section 3.3.3).
func (c *call) key() (string, error) {
	values := c.Header.Values("Idempotency-Key")
	if len(values) == 0 {
		return "", nil
	}
	key := values[0]
	if len(key) >= 2 && key[0] == '"' && key[len(key)-1] == '"' {
		key = strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(key[1 : len(key)-1])
	}
	if len(values) > 1 || key == "" && values[0] != "" {
		return "", fax.Errorf(fax.Invalid, "send one Idempotency-Key header with 1 to %d characters", fax.MaxKey)
	}
	return key, fax.CheckKey(key)
}

// identify sets the submission o's idempotency key from the request header, and generates a
// fax ID for use if there is no key.
func (c *call) identify(o *fax.Order) (err error) {
	o.ID = c.NewID()
	o.Key, err = c.key()
	return err
}

// addComment adds a comment, at most once per account and idempotency key. The key becomes the
// comment's ID; it is hashed first if it is not a valid ID or another account has used it.
func (c *call) addComment(faxID, text string) error {
	key, err := c.key()
	switch {
	case err != nil:
		return err
	case key == "":
		return c.visit.Comment(c.Context(), faxID, c.NewID(), text)
	case idempotency.Literal(key) == key:
		if err := c.visit.Comment(c.Context(), faxID, key, text); fax.KindOf(err) != fax.Exists {
			return err
		}
	}
	return c.visit.Comment(c.Context(), faxID, idempotency.Digest(fax.Fold(c.visit.Session().Account), key), text)
}

// overridden returns the names of the user's default settings that a request explicitly turns
// off. It needs the raw body, because in the decoded q zero and omitted fields look alike.
func overridden(body json.RawMessage, q Sending) (settings []string, err error) {
	var given struct {
		NotBefore *int64 `json:"not_before"`
		Tries     *int   `json:"tries"`
		Layout    struct {
			Margin *int `json:"margin"`
		} `json:"layout"`
	}
	err = json.Unmarshal(body, &given)
	for key, is := range map[string]bool{
		"send.cover":    q.NoCover,
		"send.priority": q.Priority == "normal",
		"send.at":       given.NotBefore != nil && q.NotBefore == 0,
		"send.retries":  given.Tries != nil && q.Tries == 0,
		"send.margin":   given.Layout.Margin != nil && q.Layout.Or0().Margin == 0,
	} {
		if is {
			settings = append(settings, key)
		}
	}
	return settings, err
}

// order parses a send request's JSON or form body into sending options and recipients. If names
// cannot be resolved, there are no recipients and o.Lookup.Err is set. With to_sender, there are
// neither recipients nor a lookup.
func (c *call) order() (o fax.Order, to []fax.Recipient, err error) {
	body := json.RawMessage("{}")
	if isForm(c.Request) {
		body, err = c.readForm()
	} else {
		err = c.read(&body)
	}
	if err != nil {
		return o, nil, err
	}
	var q Sending
	if err := decode(body, &q); err != nil {
		return o, nil, err
	}
	switch {
	case q.For != nil && *q.For == "": // an unset variable must not make the fax the program's own
		return o, nil, fax.Errorf(fax.Invalid, "\"for\" is empty; name an account or omit it")
	case q.ToSender && (q.InReplyTo == "" || len(q.To)+len(q.Names) > 0):
		return o, nil, fax.Errorf(fax.Invalid, "\"to_sender\" needs \"in_reply_to\" and no other recipient")
	case len(q.To)+len(q.Names) == 0 && !q.ToSender || len(q.Uploads) == 0 && !q.CoverOnly && q.Original == "":
		return o, nil, fax.Errorf(fax.Invalid, "give at least one number in \"to\" and one document, in \"uploads\" or as a form part named \"file\"")
	case q.CoverOnly && (len(q.Uploads) > 0 || q.Cover == nil):
		return o, nil, fax.Errorf(fax.Invalid, "\"cover_only\" needs a \"cover\" and no documents")
	case q.NoCover && q.Cover != nil:
		return o, nil, fax.Errorf(fax.Invalid, "give either \"cover\" or \"no_cover\", not both")
	case q.Whole && q.AllowIncomplete:
		return o, nil, fax.Errorf(fax.Invalid, "give either \"whole\" or \"allow_incomplete\", not both")
	}
	o = fax.Order{CoverOnly: q.CoverOnly, Title: q.Title, NotBefore: q.NotBefore, Cover: q.Cover, Layout: q.Layout, Password: q.Password, Confirm: q.Confirm,
		Effort: &fax.Effort{Tries: q.Tries, Before: q.Before}, Defaults: &fax.Defaults{}, AllowDuplicate: q.AllowDuplicate,
		Labels: q.Labels, SenderID: q.SenderID, Callback: q.CallbackURL, ExpectAnswer: q.ExpectAnswer, Department: q.Department, InReplyTo: q.InReplyTo,
		Whole: q.Whole, AllowIncomplete: q.AllowIncomplete, AllowUnredacted: q.AllowUnredacted}
	o.For, o.ForMustExist, o.Version = *cmp.Or(q.For, new("")), true, q.Version
	if o.Marks, o.Original, o.Basis = q.Marks, q.Original, q.Basis; len(q.Uploads) > 0 {
		o.Upload, o.More, o.Names = q.Uploads[0], q.Uploads[1:], c.documentNames(q.Uploads)
	}
	if to, err = c.recipients(q); len(to) > 0 {
		o.Number = to[0].Number
	}
	if len(q.Names) > 0 {
		o.Lookup = &fax.Lookup{Numbers: q.To, Names: q.Names, Cover: q.Cover, Err: err}
	}
	if q.Cover != nil && len(to) == 1 && q.Cover.ToName == "" && q.Cover.ToCompany == "" {
		cover := *q.Cover
		cover.ToName, cover.ToCompany = to[0].Name, to[0].Company
		o.Cover = &cover
	}
	if q.Priority != "" {
		if o.Effort.Priority, err = fax.ParsePriority(q.Priority); err != nil {
			return o, nil, err
		}
	}
	if o.Defaults.Except, err = overridden(body, q); err != nil {
		return o, nil, err
	}
	err = c.identify(&o)
	return o, to, err
}

// recipients returns the numbers in q, followed by those of its address book entries and groups.
func (c *call) recipients(q Sending) (to []fax.Recipient, err error) {
	for _, number := range q.To {
		to = append(to, fax.Recipient{Number: number})
	}
	if len(q.Names) > fax.MaxOrder {
		return nil, fax.Errorf(fax.Invalid, "a fax can have at most %d recipients; split the list", fax.MaxOrder)
	}
	for _, name := range q.Names {
		found, err := c.visit.Resolve(c.Context(), name)
		if err == nil && len(found) == 0 {
			err = fax.Errorf(fax.Invalid, "%.80q has no fax number in the address book", name)
		}
		if err != nil {
			return nil, err
		}
		if to = append(to, found...); len(to) > fax.MaxOrder {
			return nil, fax.Errorf(fax.Invalid, "with %.80q the fax has more than %d numbers; split the list of recipients", name, fax.MaxOrder)
		}
	}
	return to, nil
}
