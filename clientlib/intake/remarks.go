package intake

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/phone"
)

const voiceWords = `t[eé]l|t[eé]l[eé](?:fon[eo]?|phone)|phone|fon|voice|mobile?|cell|handy`

// voiceLabel matches a word for telephone before or after a number.
var voiceLabel = regexp.MustCompile(`(?i)^\W*(?:` + voiceWords + `)\b|\d\W*(?:` + voiceWords + `)\W*$`)

// StruckOut is the remark that stands for strikethrough after the text of a cell.
const StruckOut = " (struck out)"

// withdrawalRemark matches a remark in brackets that a number is out of use. The words must end their
// phrase, unlike those in "(old building)" and "(closed on Fridays)".
var withdrawalRemark = regexp.MustCompile(`(?i)[(\[,] *(?:struck out|old(?: fax| number)?|obsolete|invalid|inactive|disconnected|closed|wrong number|` +
	`no fax|not a fax|(?:do not|don['’]?t) (?:use|fax)|not in (?:use|service)|out of service|no longer[\pL ]*|` +
	`alt|alte nummer|veraltet|ungültig|abgeschaltet|geschlossen|außer betrieb|kein fax(?: mehr)?|nicht (?:verwenden|benutzen|mehr[\pL ]*)|` +
	`ancien|hors service|ne (?:pas|plus) utiliser|antiguo|no usar|fuera de servicio)[ .!]*[)\],]`)

// negative matches the result of typing a number such as +49-40-555012 into a spreadsheet.
var negative = regexp.MustCompile(`^-[1-9][0-9]{2,}(?:[.,]0+)?$`)

// checkCell refuses a cell whose own text shows that it is no fax number, whatever its column is called.
func checkCell(text string) error {
	switch {
	case voiceLabel.MatchString(text) && !SaysFax(text) && !strings.HasPrefix(text, "tel:+"): // a tel: URI may be a fax number (RFC 3966)
		return fmt.Errorf("%.40q is labelled as a telephone number; if it is a fax number, remove the label", phone.Redact(text))
	case negative.MatchString(text):
		return fmt.Errorf("%.40q is the result of a subtraction; format the column as Text and type the number again", text)
	}
	return CheckRemark(text)
}

// CheckRemark refuses a fax number with a remark such as "(do not use)", which parsing would drop.
func CheckRemark(text string) error {
	if withdrawalRemark.MatchString(text) {
		return fmt.Errorf("%.60q is marked as out of use; if the number is valid, remove the mark", phone.Redact(text))
	}
	return nil
}
