package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// errNeedsQuorum returns the error with which node, an island, refuses a kind of command.
func errNeedsQuorum(node string, c Command) error {
	return fax.Errorf(fax.Unavailable, "%s; node %s is cut off from the majority of the nodes; retry after the node reconnects", needsQuorum(c), node)
}

// errSharedJob returns the error with which node, an island, refuses to act on a job that the
// other nodes may dial.
func errSharedJob(node string, c Command, job string) error {
	return fax.Errorf(fax.Unavailable, "%s; node %s is cut off from the majority of the nodes, which may be sending job %.80s; retry after the node reconnects", needsQuorum(c), node, job)
}

// needsQuorum returns a clause that names the user's action behind c. The clauses are whole
// literals so that the web client can translate them.
func needsQuorum(c Command) string {
	switch c := c.(type) {
	case Direct:
		switch c.State {
		case fax.Cancelled:
			return "cancelling this fax needs a quorum"
		case fax.Held:
			return "holding this fax needs a quorum"
		}
		return "resuming this fax needs a quorum"
	case Submit: // see checkRerender
		return "resuming this fax needs a quorum"
	case ChangeJob, DirectOrder:
		return "changing this fax needs a quorum"
	case Resend:
		return "resending or forwarding this fax needs a quorum"
	case SubmitOrder, StageOrder, SubmitAll:
		return "submitting several faxes at once needs a quorum"
	case DeleteFax, EraseFax:
		return "deleting a fax needs a quorum"
	case TakeFax, ClaimFax:
		return "taking a fax needs a quorum"
	case RotatePages:
		return "saving a rotation needs a quorum"
	case TitleFax, LabelFax:
		return "changing this fax needs a quorum"
	case SplitFax:
		return "splitting a fax needs a quorum"
	case RestoreFax:
		return "restoring a junk fax needs a quorum"
	case HoldFax:
		return "placing or lifting a retention hold needs a quorum"
	case SetRetention, Purge:
		return "changing retention needs a quorum"
	case AddAccount, DropAccount, SetRights, SetFullName, SetGroups, PutMailAccount, PutExternalAccount, LinkAccount, UnlinkAccount, BlockAccount, Offboard, Visit:
		return "changing accounts or rights needs a quorum"
	case SetPassword, CachePassword, SetTOTP, DropTOTP, SetPrinterSecret, PutAPIToken, DropAPIToken:
		return "changing a password, second factor, token or printer address needs a quorum"
	case RecallDraft:
		return "taking back a draft needs a quorum"
	case SetSignature:
		return "changing a signature needs a quorum"
	case EndTokens:
		return "ending an account's sessions needs a quorum"
	case PutGroup, DropGroup, PutDepartment, DropDepartment:
		return "changing groups or departments needs a quorum"
	case PutBook, DropBook:
		return "creating, sharing or removing an address book needs a quorum"
	case PutDialRule, DropDialRule, PutPlanRule, DropPlanRule, MovePlanRule, BlockNumber, UnblockNumber:
		return "changing the dial plan or the blocked numbers needs a quorum"
	case PutRoute, PutRoutingRule, MoveRoutingRule, DropRoutingRule:
		return "changing the routing needs a quorum"
	case PutSetting, ChangeSettings, PutPolicy, SetPasswordRules, PutCoverPage, DropCoverPage:
		return "changing the cluster's settings needs a quorum"
	case PutDestination, DropDestination, TestDestination, RotateSecret, SetDestinationHeader:
		return "changing or testing a webhook needs a quorum"
	case MoveDeliveries, RepeatDelivery, CancelDelivery:
		return "moving, repeating or cancelling a delivery needs a quorum"
	case AcknowledgeAlarm:
		return "acknowledging an alarm needs a quorum"
	case Message:
		return "sending a message needs a quorum"
	case PutNode, DropNode, PutToken, SpendToken, RevokeToken, TurnKeys, TurnTrust, GiveUp, RegainDocuments:
		return "changing the cluster's nodes or keys needs a quorum"
	}
	return "this change needs a quorum"
}
