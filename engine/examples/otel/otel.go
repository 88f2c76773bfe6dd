// Package otel is an example: it reports the engine's commands and deliveries to OpenTelemetry. Copy it into
// your program. It is a module of its own, so that motcua does not depend on OpenTelemetry.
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

// Observer returns a function for engine.Config.Observe. It records a span for each command and delivery,
// under the span of the observation's context, if any, and a histogram of their durations.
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
		// The histogram gets only attributes with few values, since each combination is a series of its own.
		result := resultOf(o.Err)
		labels := []attribute.KeyValue{
			attribute.String("motcua.kind", string(o.Kind)),
			attribute.String("motcua.result", result),
		}
		durations.Record(o.Context, o.Duration.Seconds(), metric.WithAttributes(labels...))

		// The work is already over, so the span is given its start and its end.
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
			span.SetStatus(codes.Error, "") // the error's text may quote personal values
		}
		span.End(trace.WithTimestamp(o.Start.Add(o.Duration)))
	}, nil
}

// resultOf tells a refusal, which is the procedure at work, from a failure.
func resultOf(err error) string {
	switch {
	case err == nil:
		return "ok"
	case errors.Is(err, errs.ErrRefused), errors.Is(err, errs.ErrConflict):
		return "refused"
	}
	return "failed"
}
