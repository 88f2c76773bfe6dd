// Package figures computes the statistics of `motcua log analyse`: how the cases of an
// event log move between units, and how long they take.
//
//	a := figures.New(figures.Options{Units: []eventlog.UnitRule{figures.AttributeRule("org:group")}})
//	for trace, err := range log.Traces() {
//		if err != nil {
//			return err
//		}
//		if err := a.Add(trace); err != nil {
//			return err
//		}
//	}
//	fmt.Println(a.Figures("receipt.xes").Units[0].Handovers)
//
// Cases are added one by one and not kept. Memory is bounded by the largest case, by the
// distinct units, pairs and repeated activities, and by one number for each case and
// visit, from which quantiles are taken.
//
// Visits, returns and ping-pong are defined by [finding.Walk]; the comments in [Figures]
// define the rest. An analysis can also report each [Finding]: it turns every trace into
// a history and runs the detectors of package finding on it.
//
// The package does not judge: a return that the procedure requires counts like any
// other.
package figures
