package bookio

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// NumberChecker is the part of a session that checks imported numbers.
type NumberChecker interface {
	NumberInCountry(ctx context.Context, typed, country string) (number, refusal string, err error)
}

// CheckNumbers leaves the fax numbers that cannot be dialled out of f; see intake.File.CheckNumbers.
func CheckNumbers(ctx context.Context, session NumberChecker, f *intake.File) error {
	return f.CheckNumbers(func(all []intake.NationalNumber) (err error) {
		for i := 0; i < len(all) && err == nil; i++ {
			all[i].Number, all[i].Problem, err = session.NumberInCountry(ctx, all[i].Number, all[i].Country)
		}
		return err
	})
}
