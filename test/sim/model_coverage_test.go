package sim

import (
	"encoding/binary"
	"errors"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// exempt lists, by reason, the ledger commands that the fixed stories need not commit.
var exempt = map[string]string{
	"only clusters with an older node use it": `AssignFax CommentFax DeleteFax Printed Answer NoteDelivery PutSetting`,
	"it is written while the node is stopped": `Recover RecoverWith RevokeTokens`,
	"it concerns logins, needs a quorum and touches no fax": `SetPassword
		SetPasswordRules ExpireCredentials PutPolicy Visit TakeSeat EndTokens RevokeToken
		SetTOTP DropTOTP TryCode UseCode SetPrinterSecret PutBook DropBook Message`,
	"only an order to thousands of numbers uses it; see TestLargeOrder": `StageOrder`,
	"random stories seldom commit it; see TestModelDeadline":            `Expire`,
	"it needs two people who work in turn; see TestModelHandover":       `HandDraft RecallDraft`,
	"it needs an object store; see TestModelObjectStore":                `ClaimObjects MoveObjects`,

	"it needs a quorum and three people; see TestClaimReply in node/desk":           `ClaimReply`,
	"it takes hours, and changes no fax; see TestWhoIsReminded in node/desk":        `Remind DismissReminder`,
	"it needs a quorum and an identity provider; see TestPreparedLink in node/desk": `PrepareLink CompleteLink`,
	"it needs a quorum, and changes only how later cover pages look":                `PutCoverPage DropCoverPage SetFullName`,

	"an island accepts it, but it only ends a login and touches no fax": `LeaveSeat EndSession`,

	"it needs a SIP driver; see TestTrunkLessons in package node": `LearnTrunk`,

	"the model closes no site; see TestSiteFromNamingToRemoval": `DropSite`,

	"it needs a quorum and a carrier, and touches no fax; see TestProofSurvives in package node": `PutLineProof`,

	"it needs an exact oracle; see TestModelSight": `TransferFax SetDeputy EndLeaves`,

	"it needs two people who work in turn; see TestModelTurns": `RecallFax`,

	"it needs an exact oracle; see TestModelTasks": `SplitTask`,

	"it needs an exact oracle; see TestModelApplication": `PutApplication PutApplicationToken`,
	"it needs a records system; see TestModelFilingAtCutOffSite, and TestFilingStories in node/desk": `FileFax
		PutFilingDestination DropFilingDestination PutFilingLookup`,

	"it needs a records system and a lost period; see TestModelFilingAfterRollback": `MarkMayBeFiled`,

	"it needs a limited administrator; see TestModelHelpdesk": `SetHelpdesk AddMember`,

	"only a list of more than 60 faxes uses it; see TestLongListIsOneEntry in package desk": `NoteListing`,

	"the model imports no accounts; see TestIslandConfirmsNumber in package ledger": `ConfirmNumber`,

	"an archive is imported once; see TestModelImport": `ImportFax`,

	"random stories seldom commit it; see TestModelCopies": `SetActivation MarkArrived`,

	"it needs an LDAP directory":          `PutExternalAccount CachePassword SetDirectoryNode UnlinkAccount`,
	"it needs an OpenID Connect provider": `NoteSignOn EndAccess`,
	"the model has no dial plan, blocked numbers or junk": `PutDialRule DropDialRule PutPlanRule DropPlanRule MovePlanRule
		BlockNumber UnblockNumber MoveRoutingRule RestoreFax`,
	"the model has no bounces":                                   `BounceMail`,
	"the model's deliveries succeed, and only rules create them": `Enqueue RepeatDelivery CancelDelivery`,
	"the model stops no whole order":                             `DirectOrder`,
	"whether a story commits it depends on goroutine scheduling": `GiveUp TakeBack TellSupervisors TurnKeys TurnTrust RegainDocuments`,
}

// noteCommands records the types of the commands in the Raft log of a stopped node.
func (w *world) noteCommands(h *host) {
	log, err := raftboltdb.NewBoltStore(filepath.Join(h.dir, datadir.Own, datadir.Log, "raft.db"))
	if err != nil {
		w.t.Error(err)
		return
	}
	defer log.Close()
	index, _ := log.FirstIndex() // an error fails GetLog too
	for entry := (raft.Log{}); log.GetLog(index, &entry) == nil; index++ {
		if entry.Type == raft.LogCommand {
			w.noteCommand(entry.Data)
		}
	}
}

// noteCommand records the type of an encoded command, and of the commands that it wraps.
func (w *world) noteCommand(data []byte) {
	c, err := ledger.Decode(data)
	if err != nil {
		w.t.Error(err)
		return
	}
	w.commands[reflect.TypeOf(c).Name()] = true
	switch c := c.(type) {
	case ledger.Once:
		w.noteCommand(c.Command)
	case ledger.Offline:
		w.noteCommand(c.Command)
	case ledger.Import:
		for _, data := range c.Commands {
			w.noteCommand(data)
		}
	}
}

// ledgerCommands returns the names of all command types.
func ledgerCommands() (names []string) {
	const emptyMap = 0x80 // in MessagePack
	for n := range uint16(ledger.Newest + 1) {
		if c, err := ledger.Decode(append(binary.BigEndian.AppendUint16(nil, n), emptyMap)); !errors.Is(err, ledger.ErrUnknownCommand) {
			names = append(names, reflect.TypeOf(c).Name())
		}
	}
	return names
}

// checkCoverage fails the test for each ledger command that no story commits and that is not exempt.
// stories has the number of stories that commit each command. Stories are not exactly repeatable, so
// a command that only one or two commit needs a scripted story of its own; -v lists those commands.
func checkCoverage(t *testing.T, stories map[string]int) {
	excused := map[string]bool{}
	for _, names := range exempt {
		for name := range strings.FieldsSeq(names) {
			excused[name] = true
		}
	}
	for _, name := range ledgerCommands() {
		switch n := stories[name]; {
		case excused[name] && n > 2:
			t.Logf("%d of the stories commit the ledger command %s, which may need no exemption", n, name)
		case excused[name]:
		case n == 0:
			t.Errorf("no story commits the ledger command %s; add an action that does, or list it in exempt with the reason", name)
		case n <= 2:
			t.Logf("only %d of the stories commit the ledger command %s", n, name)
		}
		delete(excused, name)
	}
	for name := range excused {
		t.Errorf("exempt lists %s, which is no ledger command", name)
	}
}
