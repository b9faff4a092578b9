package clientconn

import (
	"cmp"
	"context"
	"sort"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Passwords manages passwords and lockouts.
type Passwords interface {
	PasswordRules(ctx context.Context) (fax.PasswordRules, error)
	SetPasswordRules(ctx context.Context, r fax.PasswordRules) error
	ResetPassword(ctx context.Context, name, password string, must bool) error
	Unlock(ctx context.Context, name string) error
}

// APITokens manages the tokens that scripts log in with.
type APITokens interface {
	// NewAPIToken returns the token's secret, which is shown only once.
	NewAPIToken(ctx context.Context, t fax.APIToken) (secret string, err error)
	APITokens(ctx context.Context, account string) ([]fax.APIToken, error)
	DropAPIToken(ctx context.Context, account, name string) error
}

// JoinTokens manages the tokens that nodes join with.
type JoinTokens interface {
	// NewToken returns the token, which is shown only once.
	NewToken(ctx context.Context, uses, hours int) (string, error)
	JoinTokens(ctx context.Context) ([]fax.JoinToken, error)
	RevokeToken(ctx context.Context, id string) error
}

// tokenCommands are the commands for sessions, passwords and tokens.
var tokenCommands = []entry{
	paged(wire.AskSessions, sessions),
	unary(wire.AskEndSessions, func(ctx context.Context, v fullVisit, q *wire.EndSessions) (a wire.Ended, err error) {
		a.Count, err = v.EndSessions(ctx, q.Who, q.Reason)
		return a, err
	}),
	unary(wire.AskMessage, func(ctx context.Context, v fullVisit, q *wire.Tell) (a wire.Told, err error) {
		a.Count, err = v.Tell(ctx, q.To, q.All, q.Text)
		return a, err
	}),
	unary(wire.AskPasswordRules, func(ctx context.Context, v fullVisit, _ *wire.Done) (a wire.PasswordRules, err error) {
		a.Rules, err = v.PasswordRules(ctx)
		return a, err
	}),
	action(wire.AskSetPasswordRules, func(ctx context.Context, v fullVisit, q *wire.PasswordRules) error {
		return v.SetPasswordRules(ctx, q.Rules)
	}),
	action(wire.AskResetPassword, func(ctx context.Context, v fullVisit, q *wire.ResetPassword) error {
		return v.ResetPassword(ctx, q.Name, q.New, q.Must)
	}),
	action(wire.AskRemoveTOTP, removeTOTP),
	unary(wire.AskPreviewLink, previewLink),
	action(wire.AskLinkAccount, linkAccount),
	action(wire.AskUnlinkAccount, unlinkAccount),
	action(wire.AskBlockAccount, blockAccount(true)),
	action(wire.AskUnblockAccount, blockAccount(false)),
	unary(wire.AskReferences, references),
	unary(wire.AskOffboard, offboard),
	unary(wire.AskDependents, dependents),
	action(wire.AskUnlock, func(ctx context.Context, v fullVisit, q *wire.ByName) error { return v.Unlock(ctx, q.Name) }),
	unary(wire.AskNewAPIToken, func(ctx context.Context, v fullVisit, q *wire.NewAPIToken) (a wire.Token, err error) {
		a.Token, err = v.NewAPIToken(ctx, fax.APIToken{Name: q.Name, Scopes: q.Scopes, Expires: q.Expires})
		return a, err
	}),
	list(wire.AskAPITokens, func(ctx context.Context, v fullVisit, q *wire.APITokens) ([]fax.APIToken, error) {
		return v.APITokens(ctx, q.Account)
	}),
	action(wire.AskDropAPIToken, func(ctx context.Context, v fullVisit, q *wire.DropAPIToken) error {
		return v.DropAPIToken(ctx, q.Account, q.Name)
	}),
	unary(wire.AskNewToken, func(ctx context.Context, v fullVisit, q *wire.NewToken) (a wire.Token, err error) {
		a.Token, err = v.NewToken(ctx, q.Uses, q.Hours)
		return a, err
	}),
	listAll(wire.AskTokens, fullVisit.JoinTokens),
	action(wire.AskRevokeToken, func(ctx context.Context, v fullVisit, q *wire.RevokeToken) error { return v.RevokeToken(ctx, q.ID) }),
}

func sessions(ctx context.Context, v fullVisit, q *wire.Part) ([]fax.Online, func(*wire.SessionList), error) {
	all, err := v.Sessions(ctx)
	if err != nil || !q.Parts {
		return all, nil, err
	}
	if after := q.After.Or0(); after != (fax.Place{}) {
		all = all[sort.Search(len(all), func(i int) bool {
			return cmp.Or(cmp.Compare(all[i].Since, after.At), cmp.Compare(all[i].ID, after.ID)) > 0
		}):]
	}
	more := len(all) > partSize
	return all[:min(len(all), partSize)], func(a *wire.SessionList) { a.More = more }, nil
}
