# A silo as an image. compose.yaml runs three of them; docs/library/deployment.md says how.
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
COPY . .
RUN dotnet publish src/RaftOrleans.Silo --configuration Release --output /app -p:RunAnalyzers=false -p:ForAllPlatforms=false
RUN dotnet publish src/RaftOrleans.Client --configuration Release --output /console -p:RunAnalyzers=false -p:ForAllPlatforms=false
RUN install -D eng/raft-in-image.sh /console/bin/raft

FROM mcr.microsoft.com/dotnet/aspnet:11.0
WORKDIR /app
COPY --from=build /app .
COPY --from=build /console /console
ENV PATH=$PATH:/console/bin
# A new volume takes the owner of the directory that it covers.
RUN mkdir /data && chown $APP_UID /data
USER $APP_UID
EXPOSE 8080 11110 11111 30000
ENTRYPOINT ["dotnet", "RaftOrleans.Silo.dll"]
