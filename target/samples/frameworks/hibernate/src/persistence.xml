<persistence xmlns="http://java.sun.com/xml/ns/persistence" version="2.0">
  <persistence-unit name="payments" transaction-type="RESOURCE_LOCAL">
    <class>Payment</class>
    <properties>
      <property name="javax.persistence.jdbc.driver" value="org.postgresql.Driver"/>
      <property name="hibernate.dialect" value="org.hibernate.dialect.PostgreSQLDialect"/>
      <property name="hibernate.connection.pool_size" value="20"/>
    </properties>
  </persistence-unit>
</persistence>
