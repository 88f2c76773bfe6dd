// Package eventlog reads, writes and analyses the event logs of process mining.
//
// It reads XES (IEEE 1849), CSV (RFC 4180) and OCEL 2.0 in JSON, plain or gzipped, one
// [Trace] at a time. [Open] detects the format:
//
//	log, _, err := eventlog.Open(file, "receipt.xes.gz", eventlog.Options{})
//	for trace, err := range log.Traces() {
//		if err != nil {
//			return err
//		}
//		fmt.Println(trace.ID(), len(trace.Events))
//	}
//
// Input is untrusted. [Limits] bound the size of a tag, a line and a trace, the nesting
// depth and the size after decompression, and document types and entities are refused. A
// truncated or malformed file gives an [*Error], with line and column where possible,
// and never half a case. XES needs memory for one trace, whatever the size of the file.
// In CSV and OCEL the events of a case may be scattered, so the wanted attributes of the
// whole file are buffered, up to a limit.
//
// Globals are not used as defaults, a missing attribute stays missing, and case ids are kept byte
// for byte. A [Mapping] says which attributes hold the activity, the time and the unit.
//
// [Export] writes motcua's journals as XES or OCEL.
//
// # Figures
//
// An [Analysis] computes the statistics of `motcua eventlog analyse`: how cases move between
// units, and how long they take.
//
//	a := eventlog.NewAnalysis(eventlog.AnalysisOptions{Units: []eventlog.UnitRule{eventlog.AttributeRule("org:group")}})
//	err = a.AddAll(log.Traces())
//	fmt.Println(a.Figures("receipt.xes").Units[0].Handovers)
//
// Cases are added one by one and not kept, apart from a sample that shows the direction of the log. Memory is bounded
// by that sample, by the largest case, by the distinct units, pairs and repeated activities, and by one number for each
// case and visit, from which quantiles are taken.
//
// Visits, returns and ping-pong are defined by [Walk]; the comments in [Figures] define the
// rest. A return that the procedure requires counts like any other. It can also run the detectors
// of package finding on every trace, and report each [Finding].
package eventlog
