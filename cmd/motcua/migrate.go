package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/view"
)

func migrateCmd(a *app) *cobra.Command {
	var virtual bool
	c := &cobra.Command{
		Use:   "migrate",
		Short: a.Say("Tạo cơ sở dữ liệu, hoặc nâng cấp nó", "Make a database, or bring it up to date"),
		Long: a.Say(`Tạo cơ sở dữ liệu, hoặc nâng cấp nó. Với PostgreSQL, --db là địa chỉ của chủ sở hữu; bảng nằm trong schema motcua,
và chương trình sau đó làm việc với vai motcua_app, chỉ đọc bảng và gọi hàm. Địa chỉ có mật khẩu nên đặt trong MOTCUA_DB thay vì --db: ai trên máy cũng xem được dòng lệnh.
Nếu chủ sở hữu không được tạo vai, quản trị viên làm trước: create role motcua_app nologin; grant motcua_app to chủ sở hữu.`,
			`Makes a database, or brings one up to date. With PostgreSQL, --db is the address of its owner; tables stand in schema motcua,
and the program then works as role motcua_app, which reads tables and calls functions only. An address with a password belongs in MOTCUA_DB rather than --db: anybody on the machine
can see a command line. Where the owner may not make roles, an administrator does so before: create role motcua_app nologin;
grant motcua_app to the owner.`),
		Example: "  motcua migrate --db motcua.db\n  motcua migrate --db postgres://motcua@localhost/motcua",
		Args:    cobra.NoArgs,
		RunE:    func(c *cobra.Command, _ []string) error { return a.migrate(c.Context(), virtual) },
	}
	a.Flags(c).Add(&virtual, "--virtual-clock", "thời gian chỉ đi theo --at (cơ sở dữ liệu mới)", "time moves by --at only (a new database)")
	return c
}

func (a *app) migrate(ctx context.Context, virtual bool) error {
	created := a.IsStoreMissing(ctx)
	st, err := a.OpenStore(ctx, a.DB, cli.Create, virtual)
	if err != nil {
		return err
	}
	defer st.Close()
	now, isVirtual, err := st.Now(ctx)
	if err != nil {
		return cli.Failed(err, "không đọc được đồng hồ", "cannot read the clock")
	}
	doc := view.Database{Created: created, DB: cli.Redact(a.DB), VirtualClock: isVirtual}
	if isVirtual {
		doc.Now = &now
	}
	if server, ok := st.(*postgres.Store); ok {
		warnings, err := server.Warnings(ctx)
		if err != nil {
			return cli.Failed(err, "không đọc được tình trạng máy chủ", "cannot read how the server does")
		}
		doc.Warnings = []view.ServerSetting{}
		for _, s := range warnings {
			doc.Warnings = append(doc.Warnings, view.ServerSetting{Setting: s.Name, Value: s.Value, Wanted: s.Wanted, Reason: s.Why.In(a.Lang), Message: s.Text()})
		}
	}
	return a.Print(doc)
}
