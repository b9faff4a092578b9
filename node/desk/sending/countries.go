package sending

import (
	"context"
	"errors"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// NumberInCountry returns the form in which to store the fax number of an entry in country, an ISO 3166
// code or "". If ResolveNumber would refuse the number, it returns the reason instead.
func (s Sending) NumberInCountry(_ context.Context, typed, country string) (number, refusal string, err error) {
	if _, err := s.WhoFor(fax.ScopeSend|fax.ScopeBooks, 0); err != nil {
		return "", "", err
	}
	number, _, err = s.checkNumber(typed, country)
	// The book outlasts a fault of the settings. A cell that may have lost its zero cannot wait for the check.
	if _, ok := errors.AsType[numbering.SetupError](err); ok && !phone.LayoutOf(number).Spreadsheet {
		return number, "", nil
	}
	return orRefusal(numbering.WithArea(s.Numbers, number), err)
}
