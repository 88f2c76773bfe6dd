package otel

import (
	"context"
	"errors"
	"os"
	"testing"

	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/sdk/metric"
	"go.opentelemetry.io/otel/sdk/metric/metricdata"
	"go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

func TestObserverRecordsOpenTelemetrySpansForCommandAndEventDelivery(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	spans, reader := tracetest.NewSpanRecorder(), metric.NewManualReader()
	traces := trace.NewTracerProvider(trace.WithSpanProcessor(spans))
	observe, err := Observer(traces, metric.NewMeterProvider(metric.WithReader(reader)))
	check(err)
	ctx, request := traces.Tracer("test").Start(t.Context(), "request")
	eng, err := engine.Open(ctx, engine.Config{Store: memory.New(memory.Config{}), Files: os.DirFS("../first"), Observe: observe})
	check(err)
	check(eng.On(ctx, "mail", func(context.Context, view.Event) error { return errors.New("down") }))

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	_, err = alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Command: engine.Command{Input: map[string]any{"site": "1 High St"}}})
	check(errors.Join(err, eng.RunOnce(ctx)))

	ended := spans.Ended()
	if len(ended) != 2 {
		t.Fatalf("%d spans", len(ended))
	}
	if s := ended[0]; s.Name() != "motcua command" || s.Parent().SpanID() != request.SpanContext().SpanID() || s.Status().Code == codes.Error {
		t.Errorf("the command: %+v", s)
	}
	if s := ended[1]; s.Name() != "motcua delivery" || s.Status().Code != codes.Error {
		t.Errorf("the delivery: %+v", s)
	}
	var collected metricdata.ResourceMetrics
	check(reader.Collect(ctx, &collected))
	if points := collected.ScopeMetrics[0].Metrics[0].Data.(metricdata.Histogram[float64]).DataPoints; len(points) != 2 {
		t.Errorf("the histogram has %+v", points)
	}
}
