package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// AskAnswers lists the links between sent faxes and their answers.
var AskAnswers = list[ByID](
	"answers",
	func(a *AnswerList) *[]fax.Answer { return &a.Answers },
	Who{Scopes: fax.ScopeStatus},
	"lists the answers to a sent fax, or the sent faxes that a received fax answers",
)

// AnswerList is one batch of links between a sent fax and an answer.
type AnswerList struct {
	Answers []fax.Answer `msgpack:"i"`
}

// Check implements Message.
func (l *AnswerList) Check() error {
	var f validator
	for _, a := range l.Answers {
		f.text("the sent fax", a.Job, MaxID)
		f.text("the received fax", a.Fax, MaxID)
		f.text("the recipient", a.To, MaxText)
		f.text("the sender", a.From, MaxText)
		f.text("the title", a.Title, fax.MaxTitle)
	}
	return f.err
}
