"""Creates the tables that `querator outbox ddl` prints, unless they exist."""

from django.db import migrations, models
from django.db.backends.base.schema import BaseDatabaseSchemaEditor
from django.db.migrations.state import ProjectState

TABLES = {
    ("postgresql", "querator_outbox"): """(
        id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
        queue text NOT NULL,
        kind text,
        payload text,
        options text CHECK (json_typeof(options::json) = 'object'),
        created_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        error text
    ) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 10000,
            vacuum_truncate = false)""",
    ("postgresql", "querator_outbox_state"): """(
        number bigint PRIMARY KEY,
        parts text NOT NULL
    )""",
    ("mysql", "querator_outbox"): """(
        id bigint NOT NULL AUTO_INCREMENT PRIMARY KEY,
        queue text NOT NULL,
        kind text,
        payload longtext,
        options longtext CHECK (JSON_VALID(options)),
        created_at datetime(6) NOT NULL DEFAULT (UTC_TIMESTAMP(6)),
        error text
    ) ENGINE = InnoDB DEFAULT CHARSET = utf8mb4""",
    ("mysql", "querator_outbox_state"): """(
        id tinyint NOT NULL PRIMARY KEY,
        number bigint NOT NULL,
        parts longtext NOT NULL
    ) ENGINE = InnoDB DEFAULT CHARSET = utf8mb4""",
}


class CreateTable(migrations.CreateModel):
    """Other databases, such as SQLite in tests, get an ordinary table that no node can read."""

    def database_forwards(
        self,
        app_label: str,
        schema_editor: BaseDatabaseSchemaEditor,
        from_state: ProjectState,
        to_state: ProjectState,
    ) -> None:
        model = to_state.apps.get_model(app_label, self.name)
        table, connection = model._meta.db_table, schema_editor.connection
        if (definition := TABLES.get((connection.vendor, table))) is None:
            super().database_forwards(app_label, schema_editor, from_state, to_state)
        elif self.allow_migrate_model(connection.alias, model):
            schema_editor.execute(f"CREATE TABLE IF NOT EXISTS {table} {definition}")


class Migration(migrations.Migration):
    initial = True
    atomic = False  # Dropping both tables in one transaction can deadlock with a node that reads them.
    operations = [
        CreateTable(
            "Outbox",
            [
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("queue", models.TextField()),
                ("kind", models.TextField(null=True)),
                ("payload", models.TextField(null=True)),
                ("options", models.TextField(null=True)),
                ("error", models.TextField(null=True)),
            ],
            {"db_table": "querator_outbox", "default_permissions": ()},
        ),
        CreateTable(
            "OutboxState",
            [
                ("number", models.BigIntegerField(primary_key=True, serialize=False)),
                ("parts", models.TextField()),
            ],
            {"db_table": "querator_outbox_state", "default_permissions": ()},
        ),
    ]
