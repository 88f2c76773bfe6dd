// Package eventlog reads, writes and analyses event logs, the files that process-mining tools work on. An event log
// lists events, each with a case, an activity and a time. The command `motcua eventlog analyse` uses this package to
// study the log of another system. The command `motcua audit export` and the server use [Export] to write motcua's own
// journals as a log.
//
// The package reads XES (IEEE 1849), CSV, .xlsx and OCEL 2.0 in JSON, plain or gzipped. [Open] detects the format.
// The log then yields one [Trace], a case with its events, at a time:
//
//	log, _, err := eventlog.Open(file, "receipt.xes.gz", eventlog.Options{})
//	for trace, err := range log.Traces() {
//		if err != nil {
//			return err
//		}
//		fmt.Println(trace.ID(), len(trace.Events))
//	}
//
// Input is untrusted. [Limits] bound the resources that a file may use, and XML document type and entity declarations
// are refused. A truncated or malformed file gives an [*Error], with a line and column where possible, and never yields
// part of a case.
//
// Reading XES needs memory for only one trace, whatever the size of the file. In CSV and OCEL the events of a case may
// be scattered, so the readers buffer the whole file's events, up to a limit.
//
// A missing attribute stays missing: the default values that an XES file declares (its globals) are not applied. A
// [Mapping] says which attributes hold the activity, the time and the unit.
//
// # Analysis
//
// An [Analysis] computes how cases pass between units, and how long they take.
//
//	a := eventlog.NewAnalysis(eventlog.AnalysisOptions{Units: []eventlog.UnitRule{eventlog.AttributeRule("org:group")}})
//	err = a.AddAll(log.Traces())
//	fmt.Println(a.Figures("receipt.xes").Units[0].Handovers)
//
// [Walk] defines the terms visit, handover, return and ping-pong, and [Figures] describes the results. The analysis
// does not know the other system's procedures, so a return that a procedure requires counts like any other return. The
// analysis can also run motcua's detectors of loops and stalls on every trace, and report each [Finding].
//
// Cases are analysed one by one and then discarded. Only the first cases are buffered, to detect whether the log lists
// the newest event first. Memory otherwise grows with the largest case, with the number of distinct units, pairs of
// units and repeated activities, and with the durations that are kept for each case and visit to compute quantiles.
package eventlog
