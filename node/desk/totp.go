package desk

import (
	"context"
	"crypto/hmac"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/totp"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

var (
	// Clients of earlier releases cannot ask for a code, and print the first two texts.
	errCodeRequired  = fax.Errorf(fax.CodeRequired, "this account needs a one-time code to log in; if the client does not ask for one, upgrade it")
	errSetupRequired = fax.Errorf(fax.SetupRequired, "this account must set up a second factor first; sign in to the web client, or run: faxmesh totp enable")

	errWrongCode         = fax.Errorf(fax.CodeRequired, "the code is wrong; enter the current one, and check the clock of the device")
	errWrongRecoveryCode = fax.Errorf(fax.CodeRequired, "the recovery code is wrong or has already been used; enter another one")
	errSetupFinished     = fax.Errorf(fax.Conflict, "the authenticator app is already set up; log in again, and repeat the setup if you have no recovery codes")
	errWrongFirstCode    = fax.Errorf(fax.SetupRequired, "the code does not match the new key; enter the current one, and check the clock of the device")
	errCodeOnIsland      = fax.Errorf(fax.Unavailable, "this node has no quorum, so it cannot make sure that a code is used only once; retry later or use another node")
	errFactorMissing     = fax.Errorf(fax.BadLogin, "the account now requires a second factor; log in again to set one up")
	errGatewayFactor     = fax.Errorf(fax.BadLogin, "the account requires a second factor; use an API token in place of the password")
)

// lacksFactor reports whether a session must end because its account requires a second factor and
// has none. API tokens are separate credentials, which stay valid.
func lacksFactor(a fax.Account) bool { return a.TOTPRequired && !a.TOTP && a.Key == "" }

// completeLogin runs the steps that follow a correct password: expiry, second factor, password
// change and TOTP setup. It returns the updated account and, after a setup, the recovery codes.
// The one-time code is consumed only after every check has passed, so that a refusal does not
// waste it.
func (d *Desk) completeLogin(ctx context.Context, l fax.Login, a fax.Account, noQuorum bool) (_ fax.Account, recoveryCodes []string, err error) {
	if l.New == "" {
		err = d.checkPasswordExpiry(a, noQuorum)
	} else if err = a.CheckOwnsPassword(); err == nil {
		err = passwords.CheckPolicy(d.office.Ledger, a.Name, l.New)
	}
	if err != nil {
		return a, nil, err
	}
	firstStep, err := d.checkSetup(l, a)
	if err != nil {
		return a, nil, err
	}
	use, err := d.verifyCode(ctx, l, a, noQuorum)
	var hash string
	if err == nil && l.New != "" { // only after the code, because the check reveals earlier passwords
		hash, err = d.hashOwnPassword(ctx, a.Name, l.New)
	}
	if err == nil {
		err = d.consumeCode(ctx, l, use)
	}
	if err == nil && l.New != "" {
		a, err = d.changePasswordAtLogin(ctx, l, a, hash)
	}
	if err != nil || l.Setup == nil {
		return a, nil, err
	}
	recoveryCodes, hashes := totp.NewRecoveryCodes()
	factor := ledger.TOTP{Secret: l.Setup.Secret, Recovery: hashes, Step: firstStep}
	_, err = d.office.Propose(ctx, ledger.SetTOTP{Name: a.Name, Epoch: a.Epoch, TOTP: factor, Node: d.office.Node, At: now()})
	if err == nil {
		_, err = d.office.Freshen(ctx, byPassword)
	}
	if err == nil {
		a, _, err = d.office.Ledger.Account(a.Name)
	}
	return a, recoveryCodes, afterPasswordChange(l, err)
}

// checkSetup verifies the first one-time code of a login that sets up TOTP, and returns the
// code's time step. Any other login passes, unless the account requires a second factor and has
// none.
func (d *Desk) checkSetup(l fax.Login, a fax.Account) (firstStep int64, err error) {
	if l.Setup == nil {
		if lacksFactor(a) {
			return 0, errSetupRequired
		}
		return 0, nil
	}
	if a.TOTP {
		factor, err := d.office.Ledger.TOTP(a.Name)
		if err != nil {
			return 0, err
		}
		// A browser has resubmitted a finished setup. Asking for a code would show the key again,
		// perhaps to the next user of that browser.
		if hmac.Equal(factor.Secret, l.Setup.Secret) {
			return 0, errSetupFinished
		}
	}
	firstStep, ok := totp.Secret(l.Setup.Secret).Match(l.Setup.Code, time.Now())
	if !ok || len(l.Setup.Secret) != totp.SecretSize {
		return 0, errWrongFirstCode
	}
	return firstStep, nil
}

// verifyCode checks l.Code, which is a one-time code or a recovery code, and returns the command for
// consumeCode. The command is nil if the account has no second factor, or if this node has no quorum
// and has therefore consumed the code locally.
func (d *Desk) verifyCode(ctx context.Context, l fax.Login, a fax.Account, noQuorum bool) (_ *ledger.UseCode, err error) {
	switch {
	case !a.TOTP:
		return nil, nil
	case l.Code == "":
		return nil, errCodeRequired
	}
	defer func() { d.recordWrongCode(l, err) }()
	factor, err := d.office.Ledger.TOTP(a.Name)
	if err != nil {
		return nil, err
	}
	use := &ledger.UseCode{Name: a.Name, Epoch: a.Epoch, Node: d.office.Node, At: now()}
	switch hash, isRecovery := totp.RecoveryHash(l.Code); {
	case noQuorum:
		stored, err := d.office.Ledger.Settings()
		if err != nil {
			return nil, err
		}
		if isRecovery || !agreed.TOTPWithoutQuorum.In(stored) {
			return nil, d.staleRefusal(errCodeOnIsland)
		}
		return nil, d.islandCodes.use(a.Name, factor, l.Code, time.Now())
	case isRecovery && !slices.Contains(factor.Recovery, hash):
		return nil, errWrongRecoveryCode
	case isRecovery:
		use.Recovery = hash
		return use, nil
	}
	if _, err := d.office.Propose(ctx, ledger.TryCode{Name: a.Name, At: use.At}); err != nil {
		return nil, err
	}
	var right bool
	if use.Step, right = totp.Secret(factor.Secret).Match(l.Code, time.Now()); !right {
		return nil, errWrongCode
	}
	factor.Step = max(factor.Step, d.islandCodes.lastStep(a.Name))
	return use, factor.Use(use.Step) // on a copy; the ledger decides races between nodes
}

// consumeCode commits the result of verifyCode. It fails if another login has used the code since.
func (d *Desk) consumeCode(ctx context.Context, l fax.Login, use *ledger.UseCode) error {
	if use == nil {
		return nil
	}
	_, err := d.office.Propose(ctx, *use)
	d.recordWrongCode(l, err)
	return err
}

func (d *Desk) recordWrongCode(l fax.Login, err error) {
	if fax.KindOf(err) == fax.CodeRequired {
		d.refused(l, "wrong or reused one-time code")
	}
}

// islandCodes tracks the one-time codes that were entered at this node while it had no quorum.
type islandCodes struct {
	mu       sync.Mutex
	accounts map[string]ledger.TOTP
}

func (c *islandCodes) use(account string, stored ledger.TOTP, code string, at time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.accounts == nil {
		c.accounts = map[string]ledger.TOTP{}
	}
	f := c.accounts[account]
	if stored.Step > f.Step { // the ledger is more recent
		f = stored
	}
	defer func() { c.accounts[account] = f }()
	if err := f.Try(fax.At(at)); err != nil {
		return err
	}
	step, right := totp.Secret(stored.Secret).Match(code, at)
	if !right {
		return errWrongCode
	}
	return f.Use(step)
}

func (c *islandCodes) lastStep(account string) int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.accounts[account].Step
}

// RemoveTOTP removes an account's second factor and ends the account's sessions. Users need a code
// to remove their own. An administrator needs none for another account.
func (v *Visit) RemoveTOTP(ctx context.Context, name, code string) error {
	d := v.desk
	how, err := d.office.Freshen(ctx, byPassword)
	if err != nil {
		return err
	}
	a, err := v.person.Who(0)
	if err != nil {
		return err
	}
	name = naming.Composed(name)
	switch {
	case fax.Fold(name) != fax.Fold(a.Name):
		_, err = v.person.Who(fax.MayAdminister)
	case a.TOTPRequired:
		err = fax.Errorf(fax.Conflict, "your account requires a second factor; you can replace it, but not remove it")
	case !a.TOTP: // the ledger reports this
	case code == "":
		err = fax.Errorf(fax.CodeRequired, "removing your own second factor needs a code; use: faxmesh totp disable")
	default:
		session, _ := d.sessions.find(v.Session().ID)
		remote, _ := netip.ParseAddrPort(session.remote)
		l := fax.Login{Account: a.Name, Code: code, Remote: remote}
		var use *ledger.UseCode
		if use, err = d.verifyCode(ctx, l, a, how != byPassword); err == nil {
			err = d.consumeCode(ctx, l, use)
		}
	}
	if err == nil {
		_, err = d.office.Propose(ctx, ledger.DropTOTP{Name: name, By: a.By(), Node: d.office.Node, At: now()})
	}
	return err
}
