package ledger

import "reflect"

// commandTable describes every command, by its number. Numbers stay in logs for years: append rows,
// and never change the number, island rule or size of a released one.
var commandTable = [...]*commandType{
	// Release 0.1
	1:  row[AddAccount](quorumOnly, changingAccounts, MaxCommand),
	2:  row[SetPassword](quorumOnly, changingCredentials, MaxCommand),
	3:  row[SetRights](quorumOnly, changingAccounts, MaxCommand),
	4:  row[DropAccount](quorumOnly, changingAccounts, MaxCommand),
	5:  row[PutNode](quorumOnly, changingNodes, MaxCommand),
	6:  row[DropNode](quorumOnly, changingNodes, MaxCommand),
	7:  row[PutToken](quorumOnly, changingNodes, MaxCommand),
	8:  row[SpendToken](quorumOnly, changingNodes, MaxCommand),
	9:  row[PutDialRule](quorumOnly, changingDialPlan, MaxCommand),
	10: row[DropDialRule](quorumOnly, changingDialPlan, MaxCommand),
	11: row[PutRoute](quorumOnly, changingRouting, MaxCommand),
	12: row[Submit](anywhere, resumingFax, MaxCommand), // see checkRerender
	13: row[Assign](anywhere, diallingFax, MaxCommand),
	14: row[Progress](pastEvent, otherChange, MaxCommand),
	15: row[Finish](pastEvent, otherChange, MaxCommand),
	16: row[Direct](anywhere, resumingFax, MaxCommand), // needsQuorum also names holding and cancelling
	17: row[Receive](pastEvent, otherChange, MaxCommand),
	18: row[AssignFax](anywhere, otherChange, MaxCommand),
	19: row[Note](anywhere, otherChange, MaxCommand),
	20: row[EndSession](pastEvent, otherChange, MaxCommand),
	21: row[Import](quorumOnly, otherChange, MaxImport),
	22: row[Ashore](quorumOnly, otherChange, MaxCommand),
	23: row[Recover](quorumOnly, otherChange, MaxCommand),
	24: row[Rebuild](quorumOnly, otherChange, MaxCommand),
	25: row[Once](quorumOnly, otherChange, MaxImport+OnceOverhead),
	26: row[TurnKeys](quorumOnly, changingNodes, MaxCommand),
	27: row[TakeBack](quorumOnly, otherChange, MaxCommand),
	28: row[TakeSeat](quorumOnly, otherChange, MaxCommand),
	29: row[LeaveSeat](anywhere, otherChange, MaxCommand),
	30: row[Visit](quorumOnly, admittingVisitor, MaxCommand),
	31: row[PutGroup](quorumOnly, changingGroups, MaxCommand),
	32: row[DropGroup](quorumOnly, changingGroups, MaxCommand),
	33: row[SetGroups](quorumOnly, changingAccounts, MaxCommand),
	34: row[PutDepartment](quorumOnly, changingGroups, MaxCommand),
	35: row[DropDepartment](quorumOnly, changingGroups, MaxCommand),
	36: row[PutBook](quorumOnly, changingBooks, MaxCommand),
	37: row[DropBook](quorumOnly, changingBooks, MaxCommand),
	38: row[TurnTrust](quorumOnly, changingNodes, MaxCommand),
	39: row[EndTokens](quorumOnly, endingSessions, MaxCommand),
	40: row[SetPasswordRules](quorumOnly, changingSettings, MaxCommand),
	41: row[PutAPIToken](quorumOnly, changingCredentials, MaxCommand),
	42: row[DropAPIToken](quorumOnly, changingCredentials, MaxCommand),
	43: row[UseAPIToken](anywhere, otherChange, MaxCommand),
	44: row[Answer](quorumOnly, otherChange, MaxCommand),
	45: row[Message](quorumOnly, sendingMessage, MaxCommand),
	46: row[MarkFax](anywhere, otherChange, MaxCommand),
	47: row[WithdrawFax](anywhere, otherChange, MaxCommand),
	48: row[CommentFax](anywhere, otherChange, MaxCommand),
	49: row[GiveUp](quorumOnly, changingNodes, MaxCommand),
	50: row[RevokeToken](quorumOnly, changingNodes, MaxCommand),
	51: row[DeleteFax](quorumOnly, deletingFax, MaxCommand),
	52: row[Printed](anywhere, otherChange, MaxCommand),

	// Release 0.2
	53: row[PutComment](anywhere, otherChange, MaxCommand),
	54: row[EraseFax](quorumOnly, deletingFax, MaxCommand),
	55: row[BlockNumber](quorumOnly, changingDialPlan, MaxCommand),
	56: row[UnblockNumber](quorumOnly, changingDialPlan, MaxCommand),
	57: row[Resend](anywhereSince4, resendingFax, MaxCommand),
	58: row[ChangeJob](anywhereSince4, changingFax, MaxCommand),
	59: row[PutSetting](quorumOnly, changingSettings, MaxCommand),
	60: row[PutPlanRule](quorumOnly, changingDialPlan, MaxCommand),
	61: row[DropPlanRule](quorumOnly, changingDialPlan, MaxCommand),
	62: row[MovePlanRule](quorumOnly, changingDialPlan, MaxCommand),
	63: row[Deliver](anywhere, otherChange, MaxCommand),
	64: row[PutOffice](quorumOnly, otherChange, MaxCommand),
	65: row[Expire](anywhere, otherChange, MaxCommand),
	68: row[SubmitOrder](quorumOnly, submittingSeveral, MaxImport),
	69: row[DirectOrder](quorumOnly, changingFax, MaxCommand),
	70: row[TellSupervisors](quorumOnly, reminding, MaxCommand),
	71: row[Learn](anywhere, otherChange, MaxCommand),
	75: row[PutProof](pastEvent, otherChange, MaxCommand),
	90: row[PutDestination](quorumOnly, changingWebhooks, MaxCommand),
	91: row[DropDestination](quorumOnly, changingWebhooks, MaxCommand),
	92: row[TestDestination](quorumOnly, changingWebhooks, MaxCommand),
	93: row[NoteDelivery](quorumOnly, otherChange, MaxCommand),
	94: row[TakeFax](anywhereSince4, takingFax, MaxCommand),

	// Release 0.3
	100: row[PutPolicy](quorumOnly, changingSettings, MaxCommand),
	104: row[SetAlarm](anywhere, otherChange, MaxCommand),
	105: row[AcknowledgeAlarm](quorumOnly, acknowledgingAlarm, MaxCommand),
	110: row[SetRetention](quorumOnly, changingRetention, MaxCommand),
	111: row[HoldFax](quorumOnly, placingHold, MaxCommand),
	112: row[Purge](quorumOnly, changingRetention, MaxCommand),
	115: row[SetTrunkLines](quorumOnly, otherChange, MaxCommand),
	116: row[HoldTrunk](quorumOnly, otherChange, MaxCommand),
	120: row[Enqueue](anywhere, otherChange, MaxCommand),
	121: row[SettleDelivery](anywhere, otherChange, MaxCommand),
	122: row[MoveDeliveries](quorumOnly, changingDeliveries, MaxCommand),
	123: row[RepeatDelivery](quorumOnly, changingDeliveries, MaxCommand),
	124: row[CancelDelivery](quorumOnly, changingDeliveries, MaxCommand),
	125: row[MergeQueues](quorumOnly, otherChange, MaxCommand),
	126: row[PutRoutingRule](quorumOnly, changingRouting, MaxCommand),
	127: row[MoveRoutingRule](quorumOnly, changingRouting, MaxCommand),
	128: row[DropRoutingRule](quorumOnly, changingRouting, MaxCommand),
	129: row[RestoreFax](anywhereSince4, restoringJunk, MaxCommand), // only if Awaited; see islandRuleOf
	130: row[PutMailAccount](quorumOnly, changingAccounts, MaxCommand),
	133: row[PutDraft](anywhere, otherChange, MaxCommand),
	134: row[DropDraft](anywhere, otherChange, MaxCommand),
	135: row[SetPrinterSecret](quorumOnly, changingCredentials, MaxCommand),
	137: row[MoveFaxes](anywhere, otherChange, MaxCommand),
	138: row[PassFax](anywhere, otherChange, MaxCommand),
	139: row[SubmitAll](quorumOnly, submittingSeveral, MaxImport),
	142: row[RotatePages](anywhereSince4, savingRotation, MaxCommand),
	143: row[SplitFax](quorumOnly, splittingFax, MaxCommand),
	148: row[RotateSecret](quorumOnly, changingWebhooks, MaxCommand),
	149: row[ClaimFax](anywhereSince4, takingFax, MaxCommand),
	165: row[PutExternalAccount](quorumOnly, changingAccounts, MaxCommand),
	166: row[CachePassword](quorumOnly, changingCredentials, MaxCommand),
	167: row[SetDirectoryNode](quorumOnly, otherChange, MaxCommand),
	168: row[LinkAccount](quorumOnly, changingAccounts, MaxCommand),
	169: row[UnlinkAccount](quorumOnly, changingAccounts, MaxCommand),
	175: row[SetTOTP](quorumOnly, changingCredentials, MaxCommand),
	176: row[DropTOTP](quorumOnly, changingCredentials, MaxCommand),
	177: row[TryCode](quorumOnly, usingCode, MaxCommand),
	178: row[UseCode](quorumOnly, usingCode, MaxCommand),

	// Release 0.4
	200: row[Offline](quorumOnly, otherChange, maxOffline),
	201: row[DismissConflict](quorumOnly, otherChange, MaxCommand),
	202: row[SkipEventNumbers](quorumOnly, otherChange, MaxCommand),
	203: row[RevokeTokens](quorumOnly, otherChange, MaxCommand),
	204: row[StageOrder](quorumOnly, submittingSeveral, MaxImport),
	205: row[TitleFax](quorumOnly, changingFax, MaxCommand),
	206: row[RecordReading](quorumOnly, readingText, MaxCommand),
	207: row[ClaimReading](quorumOnly, otherChange, MaxCommand),
	208: row[OfferReading](quorumOnly, otherChange, MaxCommand),
	209: row[LabelFax](quorumOnly, changingFax, MaxCommand),
	211: row[SetSignature](quorumOnly, changingSignature, MaxCommand),
	214: row[RecoverWith](quorumOnly, otherChange, MaxCommand),
	215: row[BlockAccount](quorumOnly, changingAccounts, MaxCommand),
	216: row[Offboard](quorumOnly, changingAccounts, MaxCommand),
	217: row[NoteSignOn](anywhere, otherChange, MaxCommand),
	218: row[EndAccess](anywhere, otherChange, MaxCommand),
	219: row[BounceMail](quorumOnly, otherChange, MaxCommand),
	220: row[MergeMail](quorumOnly, otherChange, MaxCommand),
	221: row[EraseTraces](quorumOnly, otherChange, MaxCommand),
	222: row[LinkAnswer](quorumOnly, otherChange, MaxCommand),
	223: row[PutCoverPage](quorumOnly, changingSettings, MaxCommand),
	224: row[DropCoverPage](quorumOnly, changingSettings, MaxCommand),
	228: row[ReadExisting](quorumOnly, otherChange, MaxCommand),
	230: row[ArchiveActivity](quorumOnly, otherChange, MaxCommand),
	231: row[ExpireActivity](quorumOnly, otherChange, MaxCommand),
	232: row[ConfirmMerged](quorumOnly, otherChange, MaxCommand),
	233: row[ExpireTombstones](quorumOnly, otherChange, MaxCommand),

	// Release 0.5
	250: row[HoldInDoubt](anywhere, otherChange, MaxCommand),
	251: row[NoteRollback](quorumOnly, otherChange, MaxCommand),
	260: row[RegainDocuments](quorumOnly, changingNodes, MaxCommand),
	265: row[ChangeSettings](quorumOnly, changingSettings, MaxCommand),
	276: row[SetFullName](quorumOnly, changingAccounts, MaxCommand),
	290: row[HandDraft](anywhere, otherChange, MaxCommand),
	291: row[RecallDraft](quorumOnly, recallingDraft, MaxCommand),
	293: row[SetDestinationHeader](quorumOnly, changingWebhooks, MaxCommand),
	310: row[ClaimObjects](quorumOnly, otherChange, MaxCommand),
	311: row[MoveObjects](quorumOnly, otherChange, MaxCommand),
	319: row[ImportFax](handedOver, otherChange, MaxCommand),

	// Release 0.6
	320: row[LearnTrunk](anywhere, otherChange, MaxCommand),
	330: row[TransferFax](anywhere, otherChange, MaxCommand),
	331: row[SetDeputy](quorumOnly, namingDeputy, MaxCommand),
	332: row[EndLeaves](anywhere, otherChange, MaxCommand),
	340: row[NoteListing](anywhere, otherChange, MaxCommand),
	345: row[SetHelpdesk](quorumOnly, changingAccounts, MaxCommand),
	346: row[AddMember](quorumOnly, changingAccounts, MaxCommand),
	347: row[PrepareLink](quorumOnly, changingAccounts, MaxCommand),
	348: row[CompleteLink](quorumOnly, changingAccounts, MaxCommand),
	360: row[RecordSite](quorumOnly, changingNodes, MaxCommand),
	361: row[RenameSite](quorumOnly, changingSettings, MaxCommand),
	362: row[DropSite](quorumOnly, changingSettings, MaxCommand),
	365: row[SetActivation](quorumOnly, otherChange, MaxCommand),
	366: row[MarkArrived](quorumOnly, otherChange, MaxCommand),

	// Release 0.7
	400: row[FinishUpgrade](quorumOnly, otherChange, MaxCommand),
	415: row[ConfirmNumber](anywhere, otherChange, MaxCommand),
	420: row[RecallFax](anywhere, otherChange, MaxCommand),
	455: row[PutLineProof](quorumOnly, provingLine, MaxCommand),

	// Release 0.8
	480: row[ActOnTask](anywhere, otherChange, MaxCommand),
	481: row[SplitTask](quorumOnly, splittingFax, MaxImport),
	490: row[ClaimReply](quorumOnly, otherChange, MaxImport),
	491: row[Remind](quorumOnly, reminding, MaxCommand),
	492: row[DismissReminder](anywhere, otherChange, MaxCommand),

	500: row[PutFilingDestination](quorumOnly, changingDestination, MaxCommand),
	501: row[DropFilingDestination](quorumOnly, changingDestination, MaxCommand),
	502: row[FileFax](quorumOnly, filingFax, MaxImport),
	510: row[EditDestination](quorumOnly, changingWebhooks, MaxCommand),
	520: row[PutApplication](quorumOnly, changingAccounts, MaxCommand),
	521: row[PutApplicationToken](quorumOnly, changingAccounts, MaxCommand),

	560: row[PutFilingLookup](quorumOnly, changingDestination, MaxCommand),
	561: row[ExpireCredentials](quorumOnly, changingCredentials, MaxCommand),

	665: row[MarkMayBeFiled](handedOver, otherChange, MaxCommand),
}

// commandType is a row of commandTable.
type commandType struct {
	goType  reflect.Type
	island  islandRule
	refusal quorumClause
	maxSize int // bytes of the encoded command
}

// row describes the command C. Every property is an argument, so that none can be omitted.
func row[C Command](island islandRule, refusal quorumClause, maxSize int) *commandType {
	return &commandType{reflect.TypeFor[C](), island, refusal, maxSize}
}

func (t *commandType) decode(body []byte) (Command, error) {
	c := reflect.New(t.goType)
	err := unmarshal(body, c.Interface())
	return c.Elem().Interface().(Command), err
}

// commandNumbers indexes commandTable by type.
var commandNumbers = func() map[reflect.Type]uint16 {
	numbers := map[reflect.Type]uint16{}
	for n, t := range commandTable {
		if t != nil {
			numbers[t.goType], numbers[reflect.PointerTo(t.goType)] = uint16(n), uint16(n)
		}
	}
	return numbers
}()

// commandNumber returns the number of c, or 0 if c has no row.
func commandNumber(c Command) uint16 { return commandNumbers[reflect.TypeOf(c)] }

func known(n uint16) bool { return int(n) < len(commandTable) && commandTable[n] != nil }
