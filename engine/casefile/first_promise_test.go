package casefile

import "testing"

func TestTheReceiptsCodeDoesNotVouch(t *testing.T) {
	for channel, want := range map[Channel]Voucher{ChannelService: VouchedByApplicant, ChannelReceipt: VouchedByOffice} {
		var ledger FirstPromiseLedger
		sent := Entry{Kind: Stayed, Actor: Applicant, Channel: channel, At: at("2026-03-02 10:00")}
		complete := Entry{Kind: Supplied, Actor: Engine, At: sent.At}
		for _, e := range []*Entry{&sent, &complete} {
			if got := ledger.Step(&Case{}, e); got != want {
				t.Errorf("%s through %s is vouched for by %s, want %s", e.Kind, channel, got, want)
			}
		}
	}
}
