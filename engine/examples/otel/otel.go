// Package otel is an example of how to export the engine's commands and event deliveries to OpenTelemetry, as traces
// and metrics. Copy it into your program. It is a separate module, so that motcua does not depend on OpenTelemetry.
//
//	observe, err := Observer(otel.GetTracerProvider(), otel.GetMeterProvider())
//	eng, err := engine.Open(ctx, engine.Config{Store: s, Observe: observe})
//
// The API of this package may change in any release.
package otel

import (
	"errors"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/metric"
	"go.opentelemetry.io/otel/trace"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
)

const scope = "github.com/motcua/motcua/engine"

// Observer returns a function to use as engine.Config.Observe. For each command and each event delivery, the function
// records a span, and adds the duration to a histogram. If the operation's context already has a span, the new span is
// its child.
func Observer(traces trace.TracerProvider, metrics metric.MeterProvider) (func(engine.Observation), error) {
	tracer := traces.Tracer(scope)
	durations, err := metrics.Meter(scope).Float64Histogram("motcua.duration",
		metric.WithUnit("s"),
		metric.WithExplicitBucketBoundaries(0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 15),
	)
	if err != nil {
		return nil, err
	}

	return func(o engine.Observation) {
		// Give the histogram only low-cardinality attributes, because each combination of values creates a time series.
		result := resultOf(o.Err)
		labels := []attribute.KeyValue{
			attribute.String("motcua.kind", string(o.Kind)),
			attribute.String("motcua.result", result),
		}
		durations.Record(o.Context, o.Duration.Seconds(), metric.WithAttributes(labels...))

		// The operation has already finished, so set the span's start and end times explicitly.
		_, span := tracer.Start(o.Context, "motcua "+string(o.Kind),
			trace.WithTimestamp(o.Start),
			trace.WithAttributes(labels...),
			trace.WithAttributes(
				attribute.String("motcua.name", o.Name),
				attribute.String("motcua.district", o.District),
				attribute.String("motcua.case", o.Case),
				attribute.Int64("motcua.seq", o.Seq),
				attribute.Int("motcua.attempt", o.Attempt),
			),
		)
		if result == "failed" {
			span.SetStatus(codes.Error, "") // omit the error's text, which may contain personal data
		}
		span.End(trace.WithTimestamp(o.Start.Add(o.Duration)))
	}, nil
}

// resultOf classifies the result of an operation as "ok", "refused" or "failed". A command that breaks a rule or
// conflicts with another command is only "refused", because that is normal behaviour and not a malfunction.
func resultOf(err error) string {
	switch {
	case err == nil:
		return "ok"
	case errors.Is(err, errs.ErrRefused), errors.Is(err, errs.ErrConflict):
		return "refused"
	}
	return "failed"
}
