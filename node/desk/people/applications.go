package people

import (
	"cmp"
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

// firstToken is the name of the API token with which an application is created.
const firstToken = "api"

// applicationEvents are the events of an application's new webhook: the results of its outgoing faxes, and the
// received faxes that it gains or loses.
var applicationEvents = append(fax.DefaultEvents(true), fax.EventWithdrawn)

// Applications lists the accounts of programs.
func (p People) Applications(context.Context) (all []fax.Application, err error) {
	if _, err := p.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	return p.Ledger.Applications()
}

// Prepare validates the address of a new destination, and returns its secret.
type Prepare = func(kind, address string) (secret string, err error)

// PutApplication applies all of c or nothing. The caller p must be an administrator without an API token.
func PutApplication(ctx context.Context, p People, c fax.ApplicationChange, prepare Prepare) (fax.ApplicationSecrets, error) {
	var secrets, none fax.ApplicationSecrets
	a, err := p.Administrator(ctx)
	c.Name, c.SendsFor, c.Departments = naming.Composed(c.Name), naming.All(c.SendsFor), naming.All(c.Departments)
	if err := cmp.Or(err, rejectScript(a), naming.CheckNew("account", c.Name)); err != nil {
		return none, err
	}
	put := ledger.PutApplication{Application: c.Application, By: a.By(), Node: p.Node, At: access.Now()}
	if c.New {
		token, secret := p.newToken(a, fax.APIToken{Name: firstToken, Account: c.Name, Scopes: c.Scopes(), Expires: c.Expires})
		put.Hash, put.Token, secrets.Token = passwords.None(), &token, secret
	}
	if c.Webhook != "" {
		if prepare == nil {
			return none, fax.Errorf(fax.Unavailable, "this node is not configured to deliver events to external destinations such as webhooks")
		}
		secrets.Webhook, err = prepare(fax.KindWebhook, c.Webhook)
		if err != nil {
			return none, err
		}
		hook := fax.Destination{Name: c.Name, Kind: fax.KindWebhook, Address: c.Webhook, Events: applicationEvents, By: put.By, At: put.At}
		put.Webhook = &ledger.PutDestination{Destination: hook, Secret: secrets.Webhook, Node: p.Node, HostOnly: true}
	}
	if _, err := p.Propose(ctx, put); err != nil {
		return none, err
	}
	return secrets, nil
}

// NewApplicationToken creates a further API token for an application, and returns its secret. The caller must be
// an administrator without an API token.
func (p People) NewApplicationToken(ctx context.Context, application, name string, expires fax.Millis) (string, error) {
	a, err := p.Administrator(ctx)
	if err := cmp.Or(err, rejectScript(a), naming.CheckNew("token", name)); err != nil {
		return "", err
	}
	app, err := p.Ledger.Application(naming.Composed(application))
	if err != nil {
		return "", err
	}
	c, secret := p.newToken(a, fax.APIToken{Name: name, Account: app.Name, Scopes: app.Scopes(), Expires: expires})
	if _, err := p.Propose(ctx, ledger.PutApplicationToken(c)); err != nil {
		return "", err
	}
	return secret, nil
}
