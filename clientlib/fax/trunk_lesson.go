package fax

// TrunkLesson is a fact that the nodes have learned about a SIP trunk. Its first four fields identify it.
type TrunkLesson struct {
	Trunk   string `msgpack:"n" json:"trunk"`
	Site    string `msgpack:"s,omitempty" json:"site,omitempty"` // set only if OfSite
	Topic   string `msgpack:"k" json:"topic"`                    // such as LessonAddress
	Subject string `msgpack:"j,omitempty" json:"subject,omitempty"`
	Value   string `msgpack:"v,omitempty" json:"value"` // "" revokes an earlier lesson
	At      Millis `msgpack:"t" json:"at"`
	Until   Millis `msgpack:"u" json:"until"`
}

// The values of TrunkLesson.Topic.
const (
	LessonContact = "contact" // the URI in Subject is "registered" or "released"
	LessonFrom    = "from"    // From holds the "number" or the "account" ("initial" on a new trunk), for all caller IDs or the one in Subject
	LessonAddress = "address" // the site's public IP address
	LessonMedia   = "media"   // the site's calls use "t38" or "g711", with all numbers or the one in Subject
)

// OfSite reports whether the lesson applies to one site only.
func (l TrunkLesson) OfSite() bool { return l.Topic == LessonAddress || l.Topic == LessonMedia }

// InForce reports whether the lesson is neither revoked nor expired.
func (l TrunkLesson) InForce(now Millis) bool { return l.Value != "" && now < l.Until }

var (
	publicAddress = DeclareMessage("lesson-address", "The public address is %s.")
	// The other texts, by topic and value.
	generalLessons = map[[2]string]MessageCode{
		{LessonFrom, "number"}:  DeclareMessage("lesson-from-number", "The SIP server accepts the caller ID in From."),
		{LessonFrom, "account"}: DeclareMessage("lesson-from-account", "The SIP server needs the account in From."),
		{LessonFrom, "initial"}: DeclareMessage("lesson-from-initial", "Calls have the account in From, unless the SIP server refuses that."),
		{LessonMedia, "t38"}:    DeclareMessage("lesson-t38", "T.38 gets through."),
		{LessonMedia, "g711"}:   DeclareMessage("lesson-g711", "T.38 failed with several numbers in a row, so calls use G.711."),
	}
	subjectLessons = map[[2]string]MessageCode{
		{LessonContact, "registered"}: DeclareMessage("lesson-contact", "The registered contact is %s."),
		{LessonFrom, "account"}:       DeclareMessage("lesson-from-refused", "The SIP server refuses the caller ID %s in From."),
		{LessonMedia, "t38"}:          DeclareMessage("lesson-number-t38", "G.711 failed with %s, so its calls use T.38."),
		{LessonMedia, "g711"}:         DeclareMessage("lesson-number-g711", "T.38 failed with %s, so its calls use G.711."),
	}
)

// Message returns the lesson as a sentence. Its code is empty for a lesson that concerns only the nodes.
func (l TrunkLesson) Message() *Message {
	switch {
	case l.Topic == LessonAddress:
		return publicAddress.With(l.Value)
	case l.Subject != "":
		return subjectLessons[[2]string{l.Topic, l.Value}].With(l.Subject)
	}
	return generalLessons[[2]string{l.Topic, l.Value}].With()
}
