package example;

import io.tenure.client.TenureClient;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.web.reactive.context.ReactiveWebServerApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Uses the SDK in a web application, together with Spring Boot's version of Netty. */
@SpringBootApplication
@RestController
public class App {
    @Configuration
    static class Tenure {
        @Bean
        TenureClient tenureClient(@Value("${tenure.addresses}") String addresses) {
            return TenureClient.connect(addresses);
        }
    }

    @Autowired
    private TenureClient client;

    @GetMapping("/name")
    public Mono<String> name() {
        return Mono.fromFuture(() -> client.setAsync("spring", "Sam"))
                .flatMap(done -> Mono.fromFuture(() -> client.getAsync("spring")))
                .map(found -> found.orElse("nobody"));
    }

    public static void main(String[] arguments) {
        String[] settings = {"--tenure.addresses=" + arguments[0], "--server.address=127.0.0.1", "--server.port=0"};
        try (var context = (ReactiveWebServerApplicationContext) SpringApplication.run(App.class, settings)) {
            String url = "http://127.0.0.1:" + context.getWebServer().getPort() + "/name";
            System.out.println("read "
                    + WebClient.create(url)
                            .get()
                            .retrieve()
                            .bodyToMono(String.class)
                            .block());
        }
    }
}
