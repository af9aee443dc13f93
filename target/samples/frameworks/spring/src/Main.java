import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.servlet.ServletContextHandler;
import org.eclipse.jetty.servlet.ServletHolder;
import org.springframework.web.servlet.DispatcherServlet;

/** With spring.xml, this does what Spring Boot does by itself. */
public class Main {
    public static void main(String[] args) throws Exception {
        ServletHolder dispatcher = new ServletHolder(new DispatcherServlet());
        dispatcher.setInitParameter("contextConfigLocation", "classpath:spring.xml");
        dispatcher.setInitOrder(1);
        ServletContextHandler handler = new ServletContextHandler();
        handler.addServlet(dispatcher, "/");
        Server server = new Server(Integer.parseInt(System.getenv("SERVER_PORT")));
        server.setHandler(handler);
        server.start();
    }
}
