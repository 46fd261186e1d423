import { useRows } from "../../lib/hooks";

/** Each key is a column of pg_roles, and each keyword an option of CREATE ROLE. */
export const attributes = [
  { key: "rolcanlogin", keyword: "login", text: "Can log in" },
  { key: "rolsuper", keyword: "superuser", text: "Superuser" },
  { key: "rolcreatedb", keyword: "createdb", text: "Creates databases" },
  { key: "rolcreaterole", keyword: "createrole", text: "Creates roles" },
  { key: "rolreplication", keyword: "replication", text: "Replication" },
  { key: "rolbypassrls", keyword: "bypassrls", text: "Bypasses row security" },
  { key: "rolinherit", keyword: "inherit", text: "Inherits privileges" },
] as const;

export type Attributes = Record<(typeof attributes)[number]["key"], boolean>;

export interface Role extends Attributes {
  oid: number;
  name: string;
  connection_limit: number;
  valid_until: string | null;
}

export interface Membership {
  role: string;
  member: string;
  is_admin: boolean;
}

export const isPredefined = ({ name }: Role) => name.startsWith("pg_");

export const useRoles = () =>
  useRows<Role>(`select oid, rolname as name, rolconnlimit as connection_limit, rolvaliduntil::text as valid_until,
    ${attributes.map(({ key }) => key).join(", ")} from pg_catalog.pg_roles order by rolname ~ '^pg_', rolname`);

export const useMemberships = () =>
  useRows<Membership>(`select r.rolname as role, m.rolname as member, admin_option as is_admin
    from pg_catalog.pg_auth_members a join pg_roles r on r.oid = a.roleid join pg_roles m on m.oid = a.member order by 1, 2`);
