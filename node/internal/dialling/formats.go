package dialling

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/node/linekind"
)

// InFormat returns the DialString and the SignalledID that a job would have with another value of
// DIALFORMAT. "" stands for the present one.
func (s *Service) InFormat(channel string, j *fax.Job, format string) (number, callerID string, err error) {
	t := s.telephone()
	if format != "" {
		t.international = map[string]string{channel: linekind.InternationalOf(format)}
	}
	number, err = t.dialString(channel, j)
	if err == nil && format != "" { // the carrier may read these digits as a local number: +91 1… begins with 911
		err = t.mayDial(number, "", phone.MarkPrefix(t.prefixes[channel]))
	}
	return number, s.signalledID(t, channel, j), err
}

// OtherFormats returns the values of DIALFORMAT with which a channel would dial other digits for a job.
// The least ambiguous comes first.
func (s *Service) OtherFormats(channel string, j *fax.Job) (formats []string) {
	present, _ := s.DialString(channel, j) // the call reports the error
	seen := []string{present}
	for _, format := range []string{"plus", "local", "digits", "00"} {
		number, _, err := s.InFormat(channel, j, format)
		if err == nil && !slices.Contains(seen, number) {
			seen, formats = append(seen, number), append(formats, format)
		}
	}
	return formats
}
