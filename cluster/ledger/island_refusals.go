package ledger

import (
	"reflect"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// errNeedsQuorum returns the error with which node, an island, refuses a kind of command.
func errNeedsQuorum(node string, c Command) error {
	return fax.Errorf(fax.Unavailable, "%s; node %s is cut off from the majority of the nodes; retry after the node reconnects", needsQuorum(c), node)
}

// errSharedJob returns the error with which node, an island, refuses to act on a job that the
// other nodes may dial.
func errSharedJob(node string, c Command, job string) error {
	return fax.Errorf(fax.Unavailable, "%s; node %s is cut off from the majority of the nodes, which may be sending job %.80s; retry after the node reconnects", needsQuorum(c), node, job)
}

// quorumClause names the user's action in an island's refusal. The clauses are whole literals so
// that the web client can translate them.
type quorumClause string

const (
	resumingFax         quorumClause = "resuming this fax needs a quorum"
	changingFax         quorumClause = "changing this fax needs a quorum"
	resendingFax        quorumClause = "resending or forwarding this fax needs a quorum"
	submittingSeveral   quorumClause = "submitting several faxes at once needs a quorum"
	deletingFax         quorumClause = "deleting a fax needs a quorum"
	takingFax           quorumClause = "taking a fax needs a quorum"
	savingRotation      quorumClause = "saving a rotation needs a quorum"
	splittingFax        quorumClause = "splitting a fax needs a quorum"
	filingFax           quorumClause = "filing a fax needs a quorum"
	changingDestination quorumClause = "changing a destination needs a quorum"
	restoringJunk       quorumClause = "restoring a junk fax needs a quorum"
	placingHold         quorumClause = "placing or lifting a retention hold needs a quorum"
	changingRetention   quorumClause = "changing retention needs a quorum"
	changingAccounts    quorumClause = "changing accounts or rights needs a quorum"
	changingCredentials quorumClause = "changing a password, second factor, token or printer address needs a quorum"
	recallingDraft      quorumClause = "taking back a draft needs a quorum"
	changingSignature   quorumClause = "changing a signature needs a quorum"
	endingSessions      quorumClause = "ending an account's sessions needs a quorum"
	changingGroups      quorumClause = "changing groups or departments needs a quorum"
	changingBooks       quorumClause = "creating, sharing or removing an address book needs a quorum"
	changingDialPlan    quorumClause = "changing the dial plan or the blocked numbers needs a quorum"
	changingRouting     quorumClause = "changing the routing needs a quorum"
	changingSettings    quorumClause = "changing the cluster's settings needs a quorum"
	changingWebhooks    quorumClause = "changing or testing a webhook needs a quorum"
	changingDeliveries  quorumClause = "moving, repeating or cancelling a delivery needs a quorum"
	acknowledgingAlarm  quorumClause = "acknowledging an alarm needs a quorum"
	sendingMessage      quorumClause = "sending a message needs a quorum"
	changingNodes       quorumClause = "changing the cluster's nodes or keys needs a quorum"
	diallingFax         quorumClause = "dialling a fax that was already waiting needs a quorum"
	checkingKey         quorumClause = "accepting a fax with an idempotency key or through a shared mail or printer address needs a quorum"
	usingCode           quorumClause = "signing in with a one-time code needs a quorum"
	admittingVisitor    quorumClause = "admitting a new visitor needs a quorum"
	readingText         quorumClause = "recognizing the text of a fax needs a quorum"
	reminding           quorumClause = "reminding people of open faxes needs a quorum"
	namingDeputy        quorumClause = "naming a deputy needs a quorum"
	provingLine         quorumClause = "proving a line needs a quorum"
	otherChange         quorumClause = "this change needs a quorum"
)

// needsQuorum returns the clause for the user's action behind c.
func needsQuorum(c Command) string {
	switch direct, _ := c.(Direct); direct.State {
	case fax.Cancelled:
		return "cancelling this fax needs a quorum"
	case fax.Held:
		return "holding this fax needs a quorum"
	}
	if t := commandTable[commandNumber(c)]; t != nil {
		return string(t.refusal)
	}
	return string(otherChange)
}

// IslandRefusals returns the clauses with which an island refuses people's work: first those of checkIsland for
// faxes that other nodes may have, then those of the command table. With ownCodes, the island checks one-time codes itself.
func IslandRefusals(ownCodes bool) []string {
	refused := []Command{Assign{}, Direct{State: fax.Cancelled}, Direct{State: fax.Held}, Direct{}, ChangeJob{}, Resend{}}
	for _, t := range commandTable {
		// An island submits several faxes one by one.
		if t == nil || t.refusal == otherChange || t.refusal == submittingSeveral || t.refusal == usingCode && ownCodes {
			continue
		}
		if c := reflect.Zero(t.goType).Interface().(Command); !Importable(c) {
			refused = append(refused, c)
		}
	}
	clauses := []string{string(checkingKey)}
	for _, c := range refused {
		if clause := needsQuorum(c); !slices.Contains(clauses, clause) {
			clauses = append(clauses, clause)
		}
	}
	return clauses
}
