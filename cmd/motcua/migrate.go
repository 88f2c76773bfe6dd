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
		Short: a.Say("Tạo cơ sở dữ liệu, hoặc nâng cấp nó", "Create or upgrade a database"),
		Long: a.Say(`Tạo cơ sở dữ liệu, hoặc nâng cấp nó. Với PostgreSQL, --db là địa chỉ của chủ sở hữu; bảng nằm trong schema motcua,
và chương trình sau đó làm việc với vai motcua_app, chỉ đọc bảng và gọi hàm. Địa chỉ có mật khẩu nên đặt trong MOTCUA_DB thay vì --db: ai trên máy cũng xem được dòng lệnh.
Nếu chủ sở hữu không được tạo vai, quản trị viên làm trước: create role motcua_app nologin; grant motcua_app to chủ sở hữu.
Nếu cơ sở dữ liệu có phần mở rộng Citus, các bảng được chia cho các máy thợ theo địa phương, kể cả khi đã có dữ liệu; hãy dừng các máy chủ trước lần đầu.`,
			`Create a database, or upgrade its schema to this version of motcua.

On PostgreSQL, use the URL of the database's owner. The tables are created in the schema motcua. Other
commands then work as the role motcua_app, which can only read tables and call functions. If the owner
cannot create roles, an administrator must first run "create role motcua_app nologin" and grant that
role to the owner.

If the database has the Citus extension, the tables and their data are distributed over the workers by
district. Stop the servers before you do this for the first time.

If the URL contains a password, put it in MOTCUA_DB. Other users of the machine can see a command line.`),
		Example: "  motcua migrate --db motcua.db\n  motcua migrate --db postgres://motcua@localhost/motcua",
		Args:    cobra.NoArgs,
		RunE:    func(c *cobra.Command, _ []string) error { return a.migrate(c.Context(), virtual) },
	}
	a.Flags(c).Add(&virtual, "--virtual-clock", "thời gian chỉ đi theo --at (cơ sở dữ liệu mới)", "Create the database with a clock that moves only with --at")
	return c
}

func (a *app) migrate(ctx context.Context, virtual bool) error {
	created := a.IsStoreMissing(ctx)
	st, err := a.OpenStore(ctx, a.DB, cli.Migrate, virtual)
	if err != nil {
		return err
	}
	defer st.Close()
	now, isVirtual, err := st.Now(ctx)
	if err != nil {
		return cli.Failed(err, "không đọc được đồng hồ", "cannot read the database's clock")
	}
	doc := view.Database{Created: created, DB: cli.Redact(a.DB), VirtualClock: isVirtual}
	if isVirtual {
		doc.Now = &now
	}
	if server, ok := st.(*postgres.Store); ok {
		warnings, err := server.Warnings(ctx)
		if err != nil {
			return cli.Failed(err, "không đọc được tình trạng máy chủ", "cannot read the server's settings")
		}
		doc.Warnings = []view.ServerSetting{}
		for _, s := range warnings {
			doc.Warnings = append(doc.Warnings, view.ServerSetting{
				Setting: s.Name, Value: s.Value, Wanted: s.Wanted, Reason: s.Why.In(a.Lang), Message: s.Text(), IsAlarm: s.Alarm,
			})
		}
	}
	return a.Print(doc)
}
