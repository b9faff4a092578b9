package clienttest

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"golang.org/x/crypto/argon2"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

// init makes password hashing cheap, because test passwords need no protection.
func init() {
	if testing.Testing() {
		passwords.Cost.Memory, passwords.Cost.Time = 64, 1
	}
}

func (d *Desk) hashOf(password string) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.hashes[password] == "" {
		salt := make([]byte, 16)
		rand.Read(salt)
		b64 := base64.RawStdEncoding.EncodeToString
		d.hashes[password] = fmt.Sprintf("$argon2id$v=%d$m=8,t=1,p=1$%s$%s", argon2.Version, b64(salt), b64(argon2.IDKey([]byte(password), salt, 1, 8, 1, 32)))
	}
	return d.hashes[password]
}

// AddPerson creates an account, or replaces the password and rights of an existing account.
// The password policy is not applied.
func (d *Desk) AddPerson(name, password string, rights fax.Rights) {
	if _, _, err := d.ledger.Account(name); err == nil {
		at := fax.At(time.Now())
		d.put(ledger.SetPassword{Name: name, Hash: d.hashOf(password), Node: d.first, At: at}, ledger.SetRights{Name: name, Rights: rights, Node: d.first, At: at})
		return
	}
	d.put(ledger.AddAccount{Account: fax.Account{Name: name, Rights: rights, Created: fax.At(time.Now())}, Hash: d.hashOf(password), Node: d.first})
}

// AddVisitor adds a temporary (visitor) account. If the account has been deleted, the next
// login recreates it.
func (d *Desk) AddVisitor(name, password string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.visitors[fax.Fold(name)] = fax.Login{Account: name, Password: password}
}

func (d *Desk) ensureVisitor(name string) {
	d.mu.Lock()
	v, visits := d.visitors[fax.Fold(name)]
	d.mu.Unlock()
	if !visits {
		return
	}
	d.flush()
	if _, _, err := d.ledger.Account(name); err != nil {
		d.put(ledger.AddAccount{Account: fax.Account{Name: v.Account, Rights: fax.Individual, Visitor: true, Created: fax.At(time.Now())}, Hash: d.hashOf(v.Password), Node: d.first})
	}
}

// Expire forces an account to change its password at the next login.
func (d *Desk) Expire(name string) {
	d.flush()
	a, hash, err := d.ledger.Account(name)
	if err != nil {
		panic(fmt.Sprintf("clienttest: %v", err))
	}
	d.put(ledger.SetPassword{Name: a.Name, Hash: hash, Must: true, Node: d.first, At: fax.At(time.Now())})
}

// Void revokes all session tokens of an account.
func (d *Desk) Void(name string) {
	d.put(ledger.EndTokens{Account: name, Node: d.first, At: fax.At(time.Now())})
	d.flush()
}

// ChangeKey rotates the key that signs session tokens, as happens when a server is removed.
// Afterwards a client can resume its session only with the private key that it used at
// login.
func (d *Desk) ChangeKey() {
	d.mu.Lock()
	desks, sessions := slices.Collect(maps.Values(d.desks)), slices.Collect(maps.Values(d.newest))
	d.hidden = true // each server vouches for the sessions it can see when it notices the new key
	d.mu.Unlock()
	d.keys.rotate()
	for _, one := range desks {
		for _, s := range sessions {
			_, _ = one.Login(context.Background(), fax.Login{Token: s.Token}) // makes the desk notice the new key
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.hidden = false
}

// CutOff makes the servers report that they have no quorum, or undoes this if alone is false.
func (d *Desk) CutOff(alone bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.alone = alone
}

// Indexing sets whether the servers report that they have yet to index the text of some faxes.
func (d *Desk) Indexing(busy bool) { d.texts.SetComplete(!busy) }

// Ship sets the client settings that the servers distribute.
func (d *Desk) Ship(settings ...fax.Shipped) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.shipped = settings
}

func (d *Desk) ships() []fax.Shipped {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.shipped
}

// Older sets whether the servers act as an older release, which cannot send one fax
// to several numbers.
func (d *Desk) Older(enabled bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.older = enabled
}

// Fail makes the next request for the named protocol command return err.
func (d *Desk) Fail(command string, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.faults[command] = err
}

func (d *Desk) fault(command string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.older && command == wire.CmdSubmitOrder {
		return fax.Errorf(fax.Unsupported, "unknown command %q", command)
	}
	err := d.faults[command]
	delete(d.faults, command)
	return err
}

// Apply sets up state that no request creates, such as a failed delivery. It panics if a command fails.
func (d *Desk) Apply(commands ...ledger.Command) {
	d.put(commands...)
	d.flush()
}

// PutActivity adds an entry to the activity record.
func (d *Desk) PutActivity(who, what, object string) {
	d.put(ledger.Note{Activity: fax.Activity{At: fax.At(time.Now()), Who: who, Node: d.first, What: what, Object: object}})
}

// SetAlarm raises a "node down" alarm with the given ID and notifies the administrators. If text is
// empty, it ends the alarm instead.
func (d *Desk) SetAlarm(id, node, text string) error {
	_, err := d.propose(ledger.SetAlarm{Source: fax.AlarmSource{Kind: fax.AlarmNode, Node: node}, Text: text, ID: id, Node: d.first, At: fax.At(time.Now())})
	return err
}

// PutJoin records that a node has joined the cluster, using the newest join token.
func (d *Desk) PutJoin(j fax.Join) {
	d.mu.Lock()
	hash := d.joinToken
	d.mu.Unlock()
	key := sha256.Sum256([]byte(j.Node))
	d.put(ledger.SpendToken{Hash: hash, Node: j.Node, Fingerprint: hex.EncodeToString(key[:]), From: j.From, At: j.At})
}
