package fax

// Snippet is a passage of a fax's text in which a search has found one of its words.
type Snippet struct {
	Page   int    `msgpack:"p" json:"page"`                       // counted from 1
	Before string `msgpack:"b,omitempty" json:"before,omitempty"` // the words before Match, with a trailing space
	Match  string `msgpack:"m" json:"match"`                      // the words that were found
	After  string `msgpack:"a,omitempty" json:"after,omitempty"`  // the words after Match, with a leading space

	// With Query.Captions, Person is the one for whom the fax was filed, or whom it labels as the patient. Heading says
	// what kind of paper it is, if that is known.
	Person, Heading string `msgpack:"-" json:"-"`
}

// String returns the passage, or "" if s is nil.
func (s *Snippet) String() string {
	if s == nil {
		return ""
	}
	return s.Before + s.Match + s.After
}

// Snippet returns the snippet of the item's fax, or nil.
func (i Item) Snippet() *Snippet {
	if i.Received != nil {
		return i.Received.Snippet
	}
	return i.Job.Snippet
}
