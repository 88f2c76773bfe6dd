package report

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// addProcedureCounts fills in each district's figures for [OverviewQuery.OnlyProcedure]. It reads the totals itself,
// because the cached ones no longer tell the procedures apart.
func (o *overview) addProcedureCounts(ctx context.Context) error {
	lineages, err := o.Districts.LogsOfEach(ctx, o.districts)
	if err != nil {
		return err
	}

	// A case that was received in the period may be stored under any later day.
	days := store.MonthRange{First: o.period.first.String(), Last: max(o.period.last, o.doc.Zone.DateOf(o.At)).String()}
	byLog := map[string]store.Totals{}
	for logs := range slices.Chunk(slices.Concat(lineages...), maxLogsInOneTotal) {
		read := func(ctx context.Context, logs []string) (map[string]store.Totals, error) {
			return o.Store.Totals(ctx, logs, days)
		}
		parts, err := directory.Gather(ctx, o.Node.Directory, logs, read)
		if err != nil {
			return errmap.Wrap(err)
		}
		for _, part := range parts {
			maps.Copy(byLog, part)
		}
	}
	for log := range o.recounted {
		byLog[log] = o.recountedTotals[log]
	}

	for i, logs := range lineages {
		for _, log := range logs {
			o.addProcedureTotals(&o.doc.Districts[i], byLog[log])
		}
	}
	return nil
}

// addProcedureTotals adds to district the part of stored that belongs to the query's procedure and period.
func (o *overview) addProcedureTotals(district *DistrictCount, stored store.Totals) {
	own := store.Totals{}
	for key, amounts := range stored {
		if key.Procedure == o.query.OnlyProcedure {
			own[key] = amounts
		}
	}

	for _, total := range totalsByDay(own) {
		counts, _ := o.sumCounts(total.counts)
		district.Counts = district.plus(counts)
		for _, line := range total.lines {
			if isWholeStep := line.Key.Party == nobody; isWholeStep && o.period.contains(total.day) {
				district.OverrunSeconds += int64(line.Amounts.Overrun / time.Second)
			}
		}
	}
}
