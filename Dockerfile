# A silo as an image. compose.yaml runs three of them with PostgreSQL; docs/laboratory/host.md says how.
FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
WORKDIR /source
COPY . .
RUN dotnet publish src/RaftOrleans.Silo --configuration Release --output /app -p:RunAnalyzers=false

FROM mcr.microsoft.com/dotnet/aspnet:10.0
WORKDIR /app
COPY --from=build /app .
USER $APP_UID
EXPOSE 8080 11111 30000
ENTRYPOINT ["dotnet", "RaftOrleans.Silo.dll"]
