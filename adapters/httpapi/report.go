package httpapi

import (
	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

func (c *call) showWorkLog(
	in *struct {
		wire.AsOfParam
		District string `query:"district" maxLength:"64" doc:"The district; defaults to the caller's"`
		As       string `query:"as" maxLength:"128" doc:"The officer; defaults to the caller"`
		Month    string `query:"month" maxLength:"7" doc:"The month; defaults to the last four weeks" example:"2026-12"`
	},
) (doc report.WorkLog, err error) {
	return report.For(c.within(in.District)).WorkLog(c.ctx(), in.As, in.Month)
}

func (c *call) showOverview(
	in *struct {
		wire.AsOfParam
		District string `query:"district" maxLength:"64" doc:"The district; defaults to all on which the caller may report"`
		Period   string `query:"period" maxLength:"18" doc:"The month, quarter or year to count, or a week such as 2026-W50 or a range such as 2026-W38..2026-W50; defaults to the last four weeks" example:"2026-Q4"`
	},
) (doc report.City, err error) {
	query := report.OverviewQuery{Period: view.Period(in.Period), Changes: true}
	return report.For(c.client.InDistrict(in.District)).Overview(c.ctx(), query)
}

func (c *call) showReport(
	in *struct {
		wire.DistrictParam
		wire.AsOfParam
		Unit      string `query:"unit" maxLength:"64" doc:"Only the cases and findings of this unit and the units under it"`
		Procedure string `query:"procedure" maxLength:"64" doc:"Only this procedure"`
		From      string `query:"from" maxLength:"40" doc:"The start of the period, as a date or time; defaults to the beginning" example:"2026-12-01"`
		To        string `query:"to" maxLength:"40" doc:"The end of the period, as a date or time; defaults to now" example:"2026-12-31"`
		Owner     string `query:"not_mine" maxLength:"128" doc:"A unit or an officer: show how long each case was with them and how long with others"`
	},
) (doc report.Report, err error) {
	return report.For(c.within(in.District)).Report(c.ctx(), report.ReportQuery{
		Unit: in.Unit, Procedure: in.Procedure, From: in.From, To: in.To, Owner: in.Owner,
	})
}

func (c *call) showProcedureMap(
	in *struct {
		wire.DistrictParam
		wire.AsOfParam
		Name   string `path:"name" maxLength:"64" doc:"The name of a procedure that the district runs" example:"certified-copy"`
		Period string `query:"period" maxLength:"18" doc:"The week, range of weeks, month, quarter or year whose cases are measured; defaults to the last four weeks" example:"2026-W38..2026-W50"`
	},
) (doc report.ProcedureMap, err error) {
	return report.For(c.within(in.District)).Procedure(c.ctx(), in.Name, view.Period(in.Period))
}

func (c *call) showCoverage(*struct{ wire.AsOfParam }) (doc admin.Coverage, err error) {
	return admin.For(c.client).Coverage(c.ctx())
}

func (c *call) requestAudit(in *struct{ wire.DistrictParam }) (audit.AuditJob, error) {
	return audit.For(c.within(in.District)).Request(c.ctx())
}

func (c *call) showLatestAudit(in *struct{ wire.DistrictParam }) (audit.AuditJob, error) {
	return audit.For(c.within(in.District)).Latest(c.ctx())
}

func (c *call) auditCase(in *struct{ wire.CaseParam }) (doc audit.CaseAudit, err error) {
	return audit.For(c.client).Audit(c.ctx(), in.Case, audit.ClientOptions{})
}

func (c *call) listCheckpointedLogs(*struct{}) (audit.CheckpointedLogs, error) {
	return c.checkpointer.Logs(c.ctx())
}

func (c *call) showCheckpoint(
	in *struct {
		wire.DistrictParam
		Since          int64 `query:"since" minimum:"0" doc:"The log size in an earlier checkpoint. The response then includes a proof that the log still begins with those entries"`
		ConfigLogSince int64 `query:"config_log_since" minimum:"0" doc:"The size of the configuration log in an earlier checkpoint. The response then includes a proof that the configuration log still begins with those records"`
	},
) (audit.Checkpoint, error) {
	return c.checkpointer.Checkpoint(
		c.ctx(), in.District, audit.CheckpointSizes{Entries: in.Since, Records: in.ConfigLogSince},
	)
}
