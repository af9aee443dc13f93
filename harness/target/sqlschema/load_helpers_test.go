package sqlschema

import (
	"fmt"

	_ "github.com/jackc/pgx/v5/stdlib"
)

func scriptsOf(texts ...string) (scripts []Script) {
	for i, text := range texts {
		scripts = append(scripts, Script{fmt.Sprintf("%d.sql", i+1), text})
	}
	return scripts
}

const shop = `CREATE ROLE shop; CREATE ROLE "Read Only";
CREATE TABLE orders (note text, id serial PRIMARY KEY);
INSERT INTO orders VALUES (E'Łódź''s;\nALTER TABLE a OWNER TO b;');
CREATE FUNCTION two(a int, b int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN 2; END $$;
ALTER TABLE orders OWNER TO shop; ALTER FUNCTION two OWNER TO shop;
GRANT SELECT ON orders TO "Read Only";
ALTER DEFAULT PRIVILEGES FOR ROLE shop GRANT SELECT ON TABLES TO "Read Only";
ALTER DATABASE d1 SET work_mem = '5MB';`

// mysqlDump has what the dumps of MySQL and MariaDB say about the server that they come from.
const mysqlDump = "/*M!999999\\- enable the sandbox mode */ \n-- MariaDB dump 10.19\n/*!40101 SET NAMES utf8mb4 */;\n" +
	"SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ 'a:1,\nb:2';\nCREATE DATABASE /*!32312 IF NOT EXISTS*/ `shop`;\nUSE `shop`;\n" +
	"CREATE TABLE `orders` (n int, note text) CHARSET=utf8mb4;\nDELIMITER ;;\n" +
	"/*!50003 CREATE*/ /*!50017 DEFINER=`app`@`%`*/ /*!50003 TRIGGER t BEFORE INSERT ON orders FOR EACH ROW BEGIN SET NEW.n = 7; END */;;\n" +
	"DELIMITER ;\nINSERT INTO orders VALUES (1, 'Łódź');\n"
