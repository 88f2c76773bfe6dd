// Package eventlog reads and writes the event logs of process mining.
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
// The readers guess nothing: globals are not used as defaults, a missing attribute stays
// missing, and case ids are kept byte for byte. A [Mapping] and a [Translator] express a
// trace in the terms of a procedure.
//
// [XESWriter] and [OCELWriter] write traces that read back unchanged, and [Export]
// writes our own journals with them.
//
// The package does not check whether a case conforms to a procedure (package replay
// does) and computes no statistics (package figures does).
package eventlog
